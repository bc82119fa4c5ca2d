#include "src/agent/services/cri.hpp"

#include <curl/curl.h>

#include <memory>

#include "src/agent/host/last_lines.hpp"

namespace endstate::agent {
namespace {

// Field 1 of a protobuf message, with bytes as its value.
std::string first_field(const std::string& value) {
  std::string out = "\x0a";
  auto size = value.size();
  for (; size >= 0x80; size >>= 7U) out += static_cast<char>((size & 0x7FU) | 0x80U);
  return out + static_cast<char>(size) + value;
}

// PullImageRequest{image: ImageSpec{image}} of k8s.io/cri-api, in a frame of gRPC: a flag for compression, and the length.
std::string pull_request(const std::string& image) {
  const auto message = first_field(first_field(image));
  return std::string{0, 0, 0, static_cast<char>(message.size() >> 8U), static_cast<char>(message.size())} + message;
}

struct GrpcEnd {
  std::string status, message;
};

std::size_t on_grpc_header(char* bytes, std::size_t, std::size_t size, void* self) {
  auto& end = *static_cast<GrpcEnd*>(self);
  std::string line(bytes, size);
  line.erase(line.find_last_not_of("\r\n") + 1);
  const auto value = line.substr(std::min(line.find(' '), line.size() - 1) + 1);
  if (line.starts_with("grpc-status:")) end.status = value;
  if (line.starts_with("grpc-message:")) end.message = value;
  return size;
}

}  // namespace

// One call doesn't justify the library of gRPC: it is a POST over HTTP/2 whose result is in the trailers.
reconcile::Result<void> pull_through_cri(const std::string& socket, const std::string& image, std::chrono::milliseconds timeout,
                                         const Cancelled& cancelled) {
  using reconcile::Code, reconcile::fail;
  const std::unique_ptr<curl_slist, decltype(&curl_slist_free_all)> headers(
      curl_slist_append(curl_slist_append(nullptr, "content-type: application/grpc"), "te: trailers"), curl_slist_free_all);
  const std::unique_ptr<CURL, decltype(&curl_easy_cleanup)> curl(curl_easy_init(), curl_easy_cleanup);
  const auto body = pull_request(image);
  GrpcEnd end;
  curl_easy_setopt(curl.get(), CURLOPT_URL, "http://localhost/runtime.v1.ImageService/PullImage");
  curl_easy_setopt(curl.get(), CURLOPT_UNIX_SOCKET_PATH, socket.c_str());
  curl_easy_setopt(curl.get(), CURLOPT_NOPROXY, "*");
  curl_easy_setopt(curl.get(), CURLOPT_NOSIGNAL, 1L);
  curl_easy_setopt(curl.get(), CURLOPT_HTTP_VERSION, CURL_HTTP_VERSION_2_PRIOR_KNOWLEDGE);
  curl_easy_setopt(curl.get(), CURLOPT_HTTPHEADER, headers.get());
  curl_easy_setopt(curl.get(), CURLOPT_POSTFIELDS, body.data());
  curl_easy_setopt(curl.get(), CURLOPT_POSTFIELDSIZE, static_cast<long>(body.size()));
  curl_easy_setopt(curl.get(), CURLOPT_TIMEOUT_MS, static_cast<long>(timeout.count()));
  curl_easy_setopt(curl.get(), CURLOPT_HEADERFUNCTION, on_grpc_header);
  curl_easy_setopt(curl.get(), CURLOPT_HEADERDATA, &end);
  curl_easy_setopt(
      curl.get(), CURLOPT_WRITEFUNCTION, +[](char*, std::size_t, std::size_t size, void*) { return size; });
  curl_easy_setopt(curl.get(), CURLOPT_NOPROGRESS, 0L);
  curl_easy_setopt(curl.get(), CURLOPT_XFERINFODATA, &cancelled);
  curl_easy_setopt(
      curl.get(), CURLOPT_XFERINFOFUNCTION,
      +[](void* self, curl_off_t, curl_off_t, curl_off_t, curl_off_t) { return *static_cast<const Cancelled*>(self) ? 1 : 0; });
  const auto code = curl_easy_perform(curl.get());
  if (cancelled) return fail(Code::cancelled, "the agent stops");
  if (end.status == "0") return {};
  if (code == CURLE_OPERATION_TIMEDOUT) return fail(Code::unavailable, "the pull of " + image + " didn't end in time");
  if (end.status.empty()) return fail(Code::unavailable, std::string("containerd doesn't answer: ") + curl_easy_strerror(code));
  const std::unique_ptr<char, decltype(&curl_free)> message(curl_easy_unescape(curl.get(), end.message.c_str(), 0, nullptr), curl_free);
  return fail(Code::unavailable, last_lines(message ? message.get() : "", 5, 700));
}

}  // namespace endstate::agent
