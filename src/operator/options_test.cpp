#include "src/operator/options.hpp"

#include <catch2/catch.hpp>
#include <cstdlib>

using endstate::OperatorOptions;

TEST_CASE("flags about the network of control planes: once for each range, and refused at once when wrong", "[operator]") {
  const auto parsed = [](std::vector<const char*> flags) {
    flags.insert(flags.begin(), {"endstate-operator", "--identity=x"});
    return endstate::parse_options(static_cast<int>(flags.size()), flags.data());
  };
  const auto good =
      parsed({"--control-plane-egress=0.0.0.0/0,10.0.0.0/8", "--control-plane-egress=fd00::/8", "--control-plane-hosts=192.168.0.0/16",
              R"(--control-plane-metrics-from=[{"podSelector":{}}])", "--hosted-control-planes"});
  REQUIRE(std::holds_alternative<OperatorOptions>(good));
  const auto& network = std::get<OperatorOptions>(good).network;
  CHECK(network.egress == std::vector<std::string>{"0.0.0.0/0,10.0.0.0/8", "fd00::/8"});
  CHECK(network.hosts == std::vector<std::string>{"192.168.0.0/16"});
  CHECK(network.metrics_from == R"([{"podSelector":{}}])");
  CHECK(std::get<OperatorOptions>(good).hosted_control_planes);
  CHECK(network.exposure_types == std::vector<std::string>{"LoadBalancer", "NodePort"});
  const auto narrow = parsed({"--control-plane-exposure-types=NodePort", "--control-plane-exposure-annotations=a.io/x,b.io/*"});
  CHECK(std::get<OperatorOptions>(narrow).network.exposure_types == std::vector<std::string>{"NodePort"});
  CHECK(std::get<OperatorOptions>(narrow).network.exposure_annotations == std::vector<std::string>{"a.io/x", "b.io/*"});
  const auto wrong = parsed({"--control-plane-egress=everything"});
  REQUIRE(std::holds_alternative<int>(wrong));
  CHECK(std::get<int>(wrong) == 2);
}

TEST_CASE("an operator that listens on all addresses of its pod publishes the pod's address", "[operator]") {
  const auto address = [](const char* pod, const char* flag) {
    setenv("POD_IP", pod, 1);
    const char* const flags[] = {"endstate-operator", "--identity=x", flag};
    const auto parsed = endstate::parse_options(3, flags);
    unsetenv("POD_IP");
    REQUIRE(std::holds_alternative<OperatorOptions>(parsed));
    return std::get<OperatorOptions>(parsed).address;
  };
  CHECK(address("10.0.0.7", "--http-address=:8080") == "10.0.0.7:8080");
  CHECK(address("fd00::7", "--http-address=:8080") == "[fd00::7]:8080");
  CHECK(address("10.0.0.7", "--http-address=127.0.0.1:8080") == "127.0.0.1:8080");
  CHECK(address("", "--http-address=:8080") == ":8080");
}

TEST_CASE("--bmc-ranges: only addresses in these ranges may be called", "[operator]") {
  const auto parsed = [](const char* flag) {
    const char* const flags[] = {"endstate-operator", "--identity=x", flag};
    return endstate::parse_options(flag ? 3 : 2, flags);
  };
  const auto good = parsed("--bmc-ranges=10.1.0.0/16,fd00:b::/64");
  REQUIRE(std::holds_alternative<OperatorOptions>(good));
  const auto& ranges = std::get<OperatorOptions>(good).bmc_ranges;
  REQUIRE(ranges == std::vector<std::string>{"10.1.0.0/16", "fd00:b::/64"});
  const auto may_connect = endstate::is_in_ranges(ranges, "https://10.1.9.9:6443");
  const auto allowed = [&](const std::string& address) { return may_connect(address, {"10.1.8.0/24"}); };
  CHECK_FALSE(allowed("10.1.8.1"));  // a network of the Host's cluster
  CHECK(may_connect("10.1.8.1", {}));
  CHECK(allowed("10.1.2.3"));
  CHECK(allowed("::ffff:10.1.2.3"));  // the same address, as an IPv6 socket names it
  CHECK(allowed("fd00:b::7"));
  CHECK_FALSE(allowed("10.1.9.9"));  // the API server
  CHECK_FALSE(allowed("10.2.0.1"));
  CHECK_FALSE(allowed("127.0.0.1"));
  CHECK_FALSE(allowed("169.254.169.254"));
  CHECK_FALSE(allowed("bmc.example"));
  CHECK_FALSE(allowed(""));
  CHECK_FALSE(static_cast<bool>(endstate::is_in_ranges(std::get<OperatorOptions>(parsed(nullptr)).bmc_ranges, {})));
  for (const char* wrong : {"--bmc-ranges=10.1.0.1", "--bmc-ranges=everything", "--bmc-ranges=10.0.0.0/33"}) {
    INFO(wrong);
    const auto refused = parsed(wrong);
    REQUIRE(std::holds_alternative<int>(refused));
    CHECK(std::get<int>(refused) == 2);
  }
}

TEST_CASE("the limits of the caches follow the memory, unless flags set them", "[operator]") {
  const auto in_mib = [](std::size_t memory_mib, std::size_t total, std::size_t cluster) {
    const auto limits = endstate::cache_limits_for(memory_mib << 20, total, cluster);
    return std::vector<std::size_t>{limits.max_total_bytes >> 20, limits.max_bytes >> 20, limits.max_objects};
  };
  CHECK(in_mib(512, 0, 0) == std::vector<std::size_t>{256, 128, 200'000});
  CHECK(in_mib(4096, 0, 0) == std::vector<std::size_t>{2048, 256, 400'000});
  CHECK(in_mib(4096, 100, 0) == std::vector<std::size_t>{100, 50, 200'000});
  CHECK(in_mib(4096, 0, 512) == std::vector<std::size_t>{2048, 512, 800'000});
  for (const char* wrong : {"--cache-limit-mib=-1", "--cache-limit-mib=1Gi", "--cluster-cache-limit-mib=1048577"}) {
    const char* words[] = {"endstate-operator", wrong};
    CHECK(std::holds_alternative<int>(endstate::parse_options(2, words)));
  }
}
