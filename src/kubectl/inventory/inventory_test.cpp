#include "src/kubectl/inventory/inventory.hpp"

#include <catch2/catch.hpp>
#include <nlohmann/json.hpp>

#include "src/kubectl/inventory/import.hpp"

using namespace endstate::kubectl;
using Catch::Contains;
using nlohmann::json;

namespace {

std::string joined(const std::vector<std::string>& lines) {
  std::string out;
  for (const auto& line : lines) out += line + "\n";
  return out;
}
json hosts_of(const std::string& file, const std::vector<std::string>& groups = {}) {
  const auto read = read_inventory(file, groups);
  REQUIRE(joined(read.problems).empty());
  auto out = json::array();
  for (const auto& host : read.hosts) out.push_back(json::parse(host_manifest(host, "", "")));
  return out;
}
std::string problems_of(const std::string& file, const std::vector<std::string>& groups = {}) {
  return joined(read_inventory(file, groups).problems);
}
std::string wide(const std::string& latin1, bool little) {
  std::string out;
  for (const char c : latin1) out += little ? std::string{c, '\0'} : std::string{'\0', c};
  return out;
}

std::string stored(const std::string& name, const std::string& spec, const std::string& rack_manager = "kubectl-endstate") {
  return R"({"metadata":{"uid":"u","name":")" + name + R"(","managedFields":[{"manager":")" + rack_manager +
         R"(","fieldsV1":{"f:spec":{"f:hardware":{"f:rack":{}}}}}]},"spec":)" + spec + "}";
}
ImportPlan plan_of(const std::string& file, const std::vector<std::string>& existing, const ImportArgs& args = {}) {
  return plan_import(read_inventory(file).hosts, existing, args);
}

}  // namespace

TEST_CASE("Ansible's inventory gives Hosts with their groups, and no other variable", "[hosts]") {
  const std::string inventory = R"({"_meta": {"hostvars": {
    "a.example.com": {"ansible_host": "203.0.113.1", "ip": "10.0.0.1", "rack": 7, "ansible_password": "hush"},
    "b": {"ansible_host": {"__ansible_unsafe": "10.0.0.2"}, "ansible_password": {"__ansible_vault": "hush"}}}},
    "all": {"children": ["ungrouped", "k8s"]}, "k8s": {"children": ["gpu", "k8s"]}, "gpu": {"hosts": ["a.example.com"]},
    "ungrouped": {"hosts": ["b", "10.0.0.3"]}})";
  CHECK(hosts_of(inventory, {"all"}) == hosts_of("name,address,rack,labels\nhost-10-0-0-3,10.0.0.3,,\n"
                                                 "a,10.0.0.1,7,ansible-group/gpu=true ansible-group/k8s=true\nb,10.0.0.2,,\n"));
  CHECK_THAT(problems_of(inventory.substr(0, 200)), Contains("ansible-inventory --list"));
  CHECK_THAT(problems_of(R"({"_meta": {"hostvars": {"b": {"ip": "{{ x }}"}}}, "g": {"hosts": ["b"]}})", {"g"}),
             Contains("host \"b\": address"));
  CHECK(hosts_of(inventory, {"k8s"}).size() == 1);
  CHECK_THAT(problems_of(inventory), Contains("give --group") && Contains("gpu, k8s"));
  CHECK_THAT(problems_of(inventory, {"k8s", "gpus"}), Contains("no hosts in gpus"));
  CHECK_THAT(problems_of("name,address\nh1,10.0.0.1\n", {"k8s"}), Contains("this is a table"));
}

TEST_CASE("a variable of Ansible that is no plain text is refused, and isn't quoted", "[hosts]") {
  for (const char* variable : {"ip", "ansible_host", "site", "room", "rack", "serial", "vendor", "model", "bmc"})
    for (const auto& [value, cause] : std::map<std::string, std::string>{{R"("r{{ hush }}")", "is a template"},
                                                                         {R"("{% if hush %}a{% endif %}")", "is a template"},
                                                                         {R"({"__ansible_unsafe": "{{ hush }}"})", "is a template"},
                                                                         {R"({"__ansible_vault": "hush"})", "vault"},
                                                                         {R"(["hush"])", "is a list or a map"},
                                                                         {R"({"password": "hush"})", "is a list or a map"},
                                                                         {"false", "has become a boolean"},
                                                                         {"1.1", "has become a fraction"}}) {
      const auto own = "{\"" + std::string(variable) + "\": " + value + "}";
      for (const auto& inventory : {R"({"g": {"hosts": ["b"]}, "_meta": {"hostvars": {"b": )" + own + "}}}",
                                    R"({"_meta": {"hostvars": {}}, "g": {"hosts": ["b"], "vars": )" + own + "}}"})
        CHECK_THAT(problems_of(inventory, {"g"}), Contains("host \"b\": ") && Contains(cause) && !Contains("hush"));
    }
}

TEST_CASE("the variables of Ansible's groups count as they do in Ansible", "[hosts]") {
  const std::string exported = R"({"_meta": {"hostvars": {"a": {"ansible_ssh_host": "10.0.0.1", "rack": "own\n"}, "b": {"vendor": null}}},
    "all": {"children": ["k8s", "x", "y", "z"], "vars": {"vendor": "acme", "site": "all"}},
    "k8s": {"children": ["gpu"], "vars": {"site": "parent", "rack": "parent", "ansible_group_priority": 9}},
    "gpu": {"hosts": ["a"], "vars": {"site": "child"}},
    "x": {"hosts": ["b"], "vars": {"room": "x", "ansible_group_priority": 2}},
    "y": {"hosts": ["b"], "vars": {"room": "y", "model": "y"}}, "z": {"hosts": ["b"], "vars": {"model": "z"}}, "script": ["c"]})";
  auto hosts = hosts_of(exported, {"all"});
  for (auto& host : hosts) host["metadata"].erase("labels");
  CHECK(hosts == hosts_of("name,address,idc,room,rack,vendor,model\na,10.0.0.1,child,,own,acme,\nb,b,all,x,,,z\nc,c,all,,,acme,\n"));
}

TEST_CASE("what a program has left in a table instead of a value becomes no rack", "[hosts]") {
  for (const char* cell : {"{{ device.rack }}", "${RACK}", "!vault |", "['r1']", "{'name': 'r1'}", "<Rack: r1>", "[object Object]"})
    CHECK_THAT(problems_of(std::string("name,address,rack\nh1,10.0.0.1,") + cell), Contains("row 2: rack is "));
  for (const char* cell : {"None", "NaN", "undefined", "<nil>", "TBD"})
    CHECK(hosts_of(std::string("name,address,rack\nh1,10.0.0.1,") + cell) == hosts_of("name,address\nh1,10.0.0.1"));
  CHECK(hosts_of("name,address,rack\nh1,10.0.0.1,[A] r1")[0]["spec"]["hardware"]["rack"] == "[A] r1");
}

TEST_CASE("an inventory gives the same Hosts in each form that a spreadsheet saves", "[hosts]") {
  const auto expected = json::parse(R"([
    {"apiVersion":"endstate.dev/v1alpha1","kind":"Host","metadata":{"name":"h1","labels":{"a":"1","b":"2"}},
     "spec":{"address":"10.0.0.1","hardware":{"idc":"München","serialNumber":"007"}}},
    {"apiVersion":"endstate.dev/v1alpha1","kind":"Host","metadata":{"name":"h2"},"spec":{"address":"fd00::2"}}])");
  const std::string latin1 = "name\taddress\tidc\tserialNumber\tlabels\r\nh1\t10.0.0.1\tM\xFCnchen\t007\ta=1,b=2\r\nh2\tfd00::2\r\n";
  for (const auto& file : std::vector<std::string>{
           "name,address,idc,serialNumber,labels\nh1,10.0.0.1,München,007,\"a=1,b=2\"\nh2,fd00::2,,,\n",
           "\uFEFFsep=;\rName;ADDRESS;Idc;Serial Number;Labels\rH1;10.0.0.1;München;=\"007\";a=1, b = 2\r;;;;\rh2;FD00:0::2;-;n/a;",
           "Servers, by name\n\n\"x\",\" name\u00A0\",IP address,idc,serial_number,labels,\n"
           "\"a \"\"b\"\"\nc\", h1\u00A0,10.0.0.1\u200B, \"München\" ,007,\"a=1\nb=2\",\n\n# spare\n,h2,[fd00::2],,,,\n\x1A",
           "```csv\n" + latin1 + "```\n", latin1, "\xFF\xFE" + wide(latin1, true), "\xFE\xFF" + wide(latin1, false), wide(latin1, true),
           wide(latin1, false)}) {
    INFO(file);
    CHECK(hosts_of(file) == expected);
  }
}

TEST_CASE("a BMC is an address, a name or a URL", "[hosts]") {
  for (const auto& [cell, url] :
       std::map<std::string, std::string>{{"10.0.1.1", "https://10.0.1.1"},
                                          {"HTTPS://BMC1.example.com:8443/redfish/v1/", "https://bmc1.example.com:8443"},
                                          {"fd00::1", "https://[fd00::1]"},
                                          {"[fd00::1]:443", "https://[fd00::1]:443"}})
    CHECK(hosts_of("name,address,bmc\nh1,h1," + cell)[0]["spec"]["bmc"]["address"] == url);
}

TEST_CASE("a value that is wrong or ambiguous is refused with its row and the cause", "[hosts]") {
  struct Case {
    std::string row, problem;
  };
  for (const auto& [row, problem] :
       std::vector<Case>{{"H1;10.0.0.2", "name \"h1\" is also in row 3"},
                         {"h2;::ffff:10.0.0.1", "address \"10.0.0.1\" is also in row 3"},
                         {"h2;h2;;https://10.0.1.1/", "bmc \"https://10.0.1.1\" is also in row 3"},
                         {"h2.example.com;h2", "name \"h2.example.com\" has dots"},
                         {"h 2;h2", "name \"h 2\" is no valid name"},
                         {"#REF!;h2", "name \"#REF!\" is a formula"},
                         {"h2", "the address is missing"},
                         {"h2;10.0.0.256", "address \"10.0.0.256\" is neither"},
                         {"h2;10.0.0.1O", "address \"10.0.0.1O\" is neither"},
                         {"h2;10.0.2", "address \"10.0.2\" is neither"},
                         {"h2;10.0.0.010", "address \"10.0.0.010\" has leading zeros"},
                         {"h2;10.0.2.0/24", "address \"10.0.2.0/24\" is a network"},
                         {"h2;10.0.0.2/33", "a wrong length"},
                         {"h2;10.0.0.2:22", "address \"10.0.0.2:22\" has a port"},
                         {"h2;192168100200", "address \"192168100200\" is no address"},
                         {"h2;0.0.0.0", "address \"0.0.0.0\" is reserved"},
                         {"h2;h2;1,23E+11", "serialNumber \"1,23E+11\" is a number that a spreadsheet has rounded"},
                         {"h2;h2;4711.0", "serialNumber \"4711.0\" is formatted as a number"},
                         {"h2;h2;1-Feb", "serialNumber \"1-Feb\" is a date"},
                         {"h2;h2;" + std::string(129, 'x'), "has more than 128 characters"},
                         {"h2;h2;;ipmi://10.0.1.2", "isn't an address for Redfish"},
                         {"h2;h2;;http://10.0.1.2", "use https://"},
                         {"h2;h2;;;gpu", "labels \"gpu\" isn't a list"},
                         {"h2;h2;;;a=1,a=2", "has two values for a"},
                         {"h2;h2;;;a=ü", "has an invalid value for a"},
                         {"h2;h2;;;a=1;b=2", "it has 6 cells, and the header 5"},
                         {"h2;\"h2\nh3;h3", "a quoted cell doesn't end"}})
    CHECK_THAT(problems_of("Servers\nname;address;serialNumber;bmc;labels\nh1;10.0.0.1;;10.0.1.1\n" + row),
               Catch::StartsWith("row 4: ") && Contains(problem));
  CHECK(read_inventory("name,address\nh_1,10.0.0\nh2,\n").problems.size() == 3);
  CHECK_THAT(problems_of("name,address,Address\nh1,a,b"), Contains("both mean address"));
  CHECK_THAT(problems_of("h1,10.0.0.1"), Contains("no row has the titles"));
  CHECK_THAT(problems_of("name,address\n"), Contains("no hosts"));
  CHECK_THAT(problems_of("PK\x03\x04"), Contains("save the sheet as CSV"));
}

TEST_CASE("other columns are named, and a password is never shown", "[hosts]") {
  const auto read = read_inventory("name,address,BMC password,bmc,Owner\nh1,h1,se_cret,https://root:se_cret@bmc,me\nh2,se_cret,bmc2,me\n");
  CHECK(read.problems.size() == 2);
  CHECK_THAT(joined(read.notes), Contains("\"BMC password\" isn't read") && Contains("\"Owner\""));
  CHECK_THAT(joined(read.notes) + joined(read.problems), !Contains("se_cret"));
}

TEST_CASE("an import writes only what differs, and removes nothing", "[hosts]") {
  const auto plan = plan_of("name,address,rack,labels\nh1,fd00::1,\nh2,10.0.0.2,r2,a=\nh3,10.0.0.3,r3",
                            {stored("h1", R"({"address":"FD00:0::1","hardware":{"rack":"r1"}})"),
                             stored("h2", R"({"address":"10.0.0.2","hardware":{"rack":"r1"},"consumerRef":{"name":"m"}})"),
                             stored("h9", R"({"address":"10.0.0.9"})")});
  REQUIRE(plan.problems.empty());
  REQUIRE(plan.writes.size() == 3);
  CHECK(plan.writes[0].body.empty());
  CHECK(json::parse(plan.writes[1].body) == json::parse(R"({"metadata":{"uid":"u","labels":{"a":""}},"spec":{"hardware":{"rack":"r2"}}})"));
  CHECK(plan.writes[2].creates);
  CHECK(plan.others == 1);
}

TEST_CASE("an import keeps the values of others, and the address of a Host in use", "[hosts]") {
  const std::vector existing{stored("h1", R"({"address":"10.0.0.1","hardware":{"rack":"r1"},"consumerRef":{"name":"m"}})", "flux"),
                             stored("h2", R"({"address":"10.0.0.2"})")};
  CHECK_THAT(joined(plan_of("name,address,rack\nh1,10.0.0.1,r2", existing).problems), Contains("has \"r1\", which flux has set"));
  CHECK_THAT(joined(plan_of("name,address\nh1,10.0.0.7", existing).problems), Contains("Machine m uses it"));
  CHECK_THAT(joined(plan_of("name,address\nh3,10.0.0.2", existing, {.overwrite = true}).problems), Contains("belongs to Host h2"));
  CHECK(plan_of("name,address,rack\nh1,10.0.0.2,r2\nh2,10.0.0.1,", existing, {.overwrite = true}).problems.empty());
}

TEST_CASE("NetBox's export is read as it is", "[inventory]") {
  const auto hosts = hosts_of(
      "Name,Site,Location,Rack,Type,IPv6 Address,IPv4 Address,OOB IP\nh1,fra1,Hall "
      "2,R01,R650,2001:db8::1/64,192.0.2.11/24,198.51.100.11/24\n");
  CHECK(hosts.at(0)["spec"]["address"] == "192.0.2.11");
  CHECK(hosts.at(0)["spec"]["hardware"] == json{{"idc", "fra1"}, {"room", "Hall 2"}, {"rack", "R01"}, {"model", "R650"}});
  CHECK(read_inventory("name,ip,OOB IP\nh1,192.0.2.0/31,198.51.100.11/24\n").hosts.at(0).bmc == "https://198.51.100.11");
  CHECK(hosts_of("name,ip,Site,Data center\nh1,192.0.2.1,europe,fra1\n").at(0)["spec"]["hardware"]["idc"] == "fra1");
}

TEST_CASE("an import makes no second Host of a server that another namespace has", "[hosts]") {
  auto meta = std::make_shared<endstate::v1alpha1::Host>();
  meta->metadata.name_space = "endstate-system";
  meta->metadata.name = "m1";
  meta->spec.address = "10.0.0.1";
  const auto plan = [&](const std::string& rows, const ImportArgs& args = {}) {
    return plan_import(read_inventory("name,address\n" + rows).hosts, {stored("h2", R"({"address":"10.0.0.2"})")}, args, {meta});
  };
  const auto again = plan("m1,10.0.0.1\nh3,10.0.0.3");
  CHECK(again.problems.empty());
  CHECK(again.writes.at(0).body.empty());
  CHECK(again.writes.at(0).elsewhere == "endstate-system/m1");
  CHECK(again.writes.at(1).creates);
  for (const char* row : {"h3,10.0.0.1", "h2,10.0.0.1"})
    CHECK_THAT(joined(plan(row, {.overwrite = true}).problems), Contains("belongs to Host endstate-system/m1"));
  CHECK(json::parse(plan("m1,10.0.0.1", {.network = "site-b"}).writes.at(0).body)["spec"]["network"] == "site-b");
}
