#include "src/catalog/web.hpp"

#include <curl/curl.h>
#include <openssl/evp.h>

#include <array>
#include <cerrno>
#include <cstdlib>
#include <cstring>
#include <fstream>
#include <memory>
#include <stdexcept>
#include <thread>

#include "reconcile/tls/system_ca.hpp"
#include "src/common/version.hpp"

namespace endstate {
namespace {

using reconcile::Code, reconcile::fail, reconcile::Result;

constexpr std::size_t largest_web_answer = std::size_t{4} << 20U;
constexpr curl_off_t largest_download = curl_off_t{2} << 30U;
constexpr int web_tries = 3;
constexpr long http_ok = 200, http_partial = 206, http_bad_range = 416;

class Sha256Sum {
 public:
  Sha256Sum() {
    if (!context_ || EVP_DigestInit_ex(context_.get(), EVP_sha256(), nullptr) != 1) throw std::runtime_error("OpenSSL has no SHA-256");
  }
  void add(std::string_view bytes) { EVP_DigestUpdate(context_.get(), bytes.data(), bytes.size()); }
  std::string finish() {
    std::array<unsigned char, 32> sum{};
    EVP_DigestFinal_ex(context_.get(), sum.data(), nullptr);
    constexpr std::string_view digits = "0123456789abcdef";
    std::string out;
    for (const unsigned byte : sum) out.append({digits[byte >> 4U], digits[byte & 15U]});
    return out;
  }

 private:
  std::unique_ptr<EVP_MD_CTX, decltype(&EVP_MD_CTX_free)> context_{EVP_MD_CTX_new(), EVP_MD_CTX_free};
};

std::string environment_text(const char* name) {
  const char* value = std::getenv(name);
  return value == nullptr ? "" : value;
}

std::string advice_for_curl(CURLcode code) {
  switch (code) {
    case CURLE_PEER_FAILED_VERIFICATION: return "; if the server has a CA of its own, name it with --ca-file";
    case CURLE_SSL_CACERT_BADFILE: return "; --ca-file or SSL_CERT_FILE must name a file with certificates in PEM";
    case CURLE_SSL_CONNECT_ERROR: return "; if the server has no TLS, write http:// before its name";
    case CURLE_UNSUPPORTED_PROTOCOL: return "; redirects from https to anything else aren't followed";
    default: return "; check the address and the network (HTTPS_PROXY sets a proxy)";
  }
}

}  // namespace

reconcile::Error refusal_of(const std::string& url, long status) {
  const auto code = status == 404 ? Code::not_found : status == 401 || status == 403 ? Code::forbidden : Code::unavailable;
  return {code, url + " answers " + std::to_string(status)};
}

std::string sha256_of_text(std::string_view bytes) {
  Sha256Sum sum;
  sum.add(bytes);
  return sum.finish();
}

std::string sha256_of_file(const std::filesystem::path& file) {
  Sha256Sum sum;
  std::ifstream in(file, std::ios::binary);
  std::vector<char> block(std::size_t{1} << 16U);
  while (in.read(block.data(), static_cast<std::streamsize>(block.size())).gcount() > 0)
    sum.add({block.data(), static_cast<std::size_t>(in.gcount())});
  return sum.finish();
}

Web::Web(std::string ca_file, std::string ca) : ca_file_(std::move(ca_file)), ca_(std::move(ca)), no_proxy_(environment_text("no_proxy")) {
  if (ca_file_.empty()) ca_file_ = environment_text("SSL_CERT_FILE");
  if (no_proxy_.empty()) no_proxy_ = environment_text("NO_PROXY");
  if (no_proxy_ != "*") no_proxy_.append(no_proxy_.empty() ? "" : ",").append("localhost,127.0.0.0/8,::1");
}

Result<WebAnswer> Web::transfer(const std::string& url, const std::vector<std::string>& headers, const Sink& sink) const {
  const std::unique_ptr<CURL, decltype(&curl_easy_cleanup)> handle(curl_easy_init(), curl_easy_cleanup);
  auto* curl = handle.get();
  curl_slist* list = nullptr;
  for (const auto& header : headers) list = curl_slist_append(list, header.c_str());
  const std::unique_ptr<curl_slist, decltype(&curl_slist_free_all)> owned_list(list, curl_slist_free_all);
  struct Receiver {
    CURL* curl;
    const Sink* sink;
    curl_off_t size = 0;
  } receiver{curl, &sink};
  const curl_write_callback receive = [](char* bytes, std::size_t, std::size_t n, void* self) -> std::size_t {
    auto& r = *static_cast<Receiver*>(self);
    long status = 0;
    curl_easy_getinfo(r.curl, CURLINFO_RESPONSE_CODE, &status);
    r.size += static_cast<curl_off_t>(n);
    return r.size <= largest_download && (*r.sink)(status, {bytes, n}) ? n : 0;
  };
  std::array<char, CURL_ERROR_SIZE> why{};
  curl_easy_setopt(curl, CURLOPT_URL, url.c_str());
  curl_easy_setopt(curl, CURLOPT_NOSIGNAL, 1L);
  curl_easy_setopt(curl, CURLOPT_PROTOCOLS_STR, url.starts_with("https://") ? "https" : "http,https");
  curl_easy_setopt(curl, CURLOPT_FOLLOWLOCATION, 1L);
  curl_easy_setopt(curl, CURLOPT_MAXREDIRS, 10L);
  curl_easy_setopt(curl, CURLOPT_USERAGENT, ("kubectl-endstate/" + std::string(version)).c_str());
  curl_easy_setopt(curl, CURLOPT_NOPROXY, no_proxy_.c_str());
  curl_easy_setopt(curl, CURLOPT_CONNECTTIMEOUT, 15L);
  curl_easy_setopt(curl, CURLOPT_LOW_SPEED_LIMIT, 1024L);
  curl_easy_setopt(curl, CURLOPT_LOW_SPEED_TIME, 30L);
  curl_easy_setopt(curl, CURLOPT_HTTPHEADER, list);
  curl_easy_setopt(curl, CURLOPT_ERRORBUFFER, why.data());
  curl_easy_setopt(curl, CURLOPT_WRITEFUNCTION, receive);
  curl_easy_setopt(curl, CURLOPT_WRITEDATA, &receiver);
  curl_easy_setopt(curl, CURLOPT_CAINFO, ca_file_.empty() ? reconcile::system_ca_file() : ca_file_.c_str());
  std::string ca = ca_;
  curl_blob certificates{.data = ca.data(), .len = ca.size(), .flags = CURL_BLOB_COPY};
  if (!ca.empty()) curl_easy_setopt(curl, CURLOPT_CAINFO_BLOB, &certificates);

  const auto code = curl_easy_perform(curl);
  curl_easy_setopt(curl, CURLOPT_ERRORBUFFER, nullptr);
  if (code == CURLE_WRITE_ERROR) return fail(Code::invalid, url + " is much too large: is it the right address?");
  if (code != CURLE_OK)
    return fail(Code::unavailable,
                "can't get " + url + ": " + (why[0] != 0 ? why.data() : curl_easy_strerror(code)) + advice_for_curl(code));
  WebAnswer answer;
  curl_easy_getinfo(curl, CURLINFO_RESPONSE_CODE, &answer.status);
  const char* last = nullptr;
  curl_easy_getinfo(curl, CURLINFO_EFFECTIVE_URL, &last);
  answer.url = last == nullptr ? url : last;
  curl_header* header = nullptr;
  if (curl_easy_header(curl, "WWW-Authenticate", 0, CURLH_HEADER, -1, &header) == CURLHE_OK) answer.challenge = header->value;
  return answer;
}

Result<WebAnswer> Web::get(const std::string& url, const std::vector<std::string>& headers) const {
  for (int attempt = 1;; ++attempt) {
    std::string body;
    auto answer = transfer(url, headers, [&](long, std::string_view bytes) { return body.append(bytes).size() <= largest_web_answer; });
    if (answer) answer->body = std::move(body);
    if (!answer || (answer->status < 500 && answer->status != 429) || attempt == web_tries) return answer;
    std::this_thread::sleep_for(std::chrono::seconds(attempt));
  }
}

Result<std::string> Web::sha256(const std::string& url) const {
  Sha256Sum sum;
  const auto answer = transfer(url, {}, [&](long, std::string_view bytes) {
    sum.add(bytes);
    return true;
  });
  if (!answer) return fail(answer.error());
  if (answer->status != http_ok) return fail(refusal_of(url, answer->status));
  return sum.finish();
}

Result<void> Web::download(const std::string& url, const std::filesystem::path& file) const {
  std::error_code missing;
  const auto have = std::filesystem::file_size(file, missing);
  std::vector<std::string> headers;
  if (!missing && have > 0) headers.push_back("Range: bytes=" + std::to_string(have) + "-");
  std::ofstream out;
  int error = 0;
  const auto answer = transfer(url, headers, [&](long status, std::string_view bytes) {
    if (status != http_ok && status != http_partial) return true;  // the body of an error is no part of the file
    if (!out.is_open()) out.open(file, std::ios::binary | (status == http_partial ? std::ios::app : std::ios::trunc));
    if (!out.write(bytes.data(), static_cast<std::streamsize>(bytes.size())).flush()) error = errno;
    return out.good();
  });
  if (!out.good()) return fail(Code::invalid, "can't write " + file.string() + ": " + std::strerror(error));
  if (!answer) return fail(answer.error());
  if (answer->status == http_ok || answer->status == http_partial || answer->status == http_bad_range) return {};
  return fail(refusal_of(url, answer->status));
}

}  // namespace endstate
