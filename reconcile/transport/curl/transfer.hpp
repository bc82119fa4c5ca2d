// Transfer: one call, from CurlEnv::call() or http() until its end, including all tries. It cuts what it receives into frames.
#pragma once
#include <curl/curl.h>

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <exception>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <variant>
#include <vector>

#include "reconcile/base/env.hpp"
#include "reconcile/base/free_by.hpp"
#include "reconcile/tls/credentials.hpp"
#include "reconcile/transport/curl/connection.hpp"
#include "reconcile/transport/curl_options.hpp"
#include "reconcile/transport/ends.hpp"
#include "reconcile/transport/frames.hpp"
#include "reconcile/transport/url.hpp"

namespace reconcile::curl {

using Easy = std::unique_ptr<CURL, FreeBy<curl_easy_cleanup>>;
using Headers = std::unique_ptr<curl_slist, FreeBy<curl_slist_free_all>>;

enum class Shape : std::uint8_t { whole, list, watch };
enum class Stage : std::uint8_t { waiting, on_wire, pausing, over };

struct Transfer;
// libcurl would read 8 MB from a server that never stops talking before it returns. So a stream waits for the next turn after its share.
struct StreamPace {
  static constexpr std::size_t share = 32 << 10;
  std::uint64_t turn = 0;
  std::vector<Transfer*> waiting;
};

struct Transfer {
  std::uint64_t id = 0;
  std::shared_ptr<Connection> connection;  // null for http()
  std::shared_ptr<Connection> line;        // the queue in which it waits: that of the connection, or of the authority
  // The request.
  Request request;
  Call call;  // without its body, which is in `request`
  Shape shape = Shape::whole;
  bool read = true, repeatable = false;  // read: changes nothing; repeatable: may be repeated after Retry-After
  HttpCall plain;                        // for http(); without its body
  std::string label;                     // for messages, such as "get nodes n1"
  CurlEnvOptions::MayConnect may_connect;
  std::shared_ptr<const Secrets> secrets;
  std::size_t max_body = max_frame;
  std::chrono::milliseconds timeout{};
  std::function<void(std::string_view)> frame;
  std::function<void(Result<void>)> end;
  // The progress of the call.
  Stage stage = Stage::waiting;
  MonoTime asked{}, started{}, heard{}, deadline{};
  std::uint64_t timer = 0, pause = 0;  // pause: until the next try, or the next look for its end
  int tries = 0;
  bool resent = false, reauthorized = false, handed_out = false;
  std::optional<Result<void>> result;  // set when the stage is `over`, unless the call was cancelled
  // The state of the current try.
  Easy easy;
  Headers headers;
  Headers connect_to;
  char detail[CURL_ERROR_SIZE]{};
  bool sent = false, sent_twice = false;
  int status = 0;
  Ends ends;  // of the TCP connection
  std::uint64_t bytes = 0;
  StreamPace* pace = nullptr;              // null: it may read as much as comes
  bool* watch_began = nullptr;             // is set when the server accepts this watch
  std::uint64_t turn = 0, turn_bytes = 0;  // what it has read in that turn
  std::string body;
  std::vector<HttpHeader> kept;  // as HttpCall::keep asks for
  std::string refused_address;   // an address that may_connect refused
  std::variant<std::monostate, ListSplitter, WatchSplitter> splitter;
  std::optional<Error> broken;  // an error in the data received
  std::exception_ptr thrown;    // an exception of a frame callback

  Transfer() = default;
  Transfer(const Transfer&) = delete;
  Transfer& operator=(const Transfer&) = delete;
  ~Transfer();  // overwrites what may contain a Secret

  bool ok() const { return status >= 200 && status < 300; }
  // Returns whether the time in the queue doesn't count against the timeout. For a write it does, because its caller may have the right to
  // write only until then: after that, another leader acts.
  bool may_wait() const { return !connection && read; }
  void begin_try(MonoTime now);  // forgets what the last try has received
  // For HttpCall::inside: returns whether the call may be sent to that address, and remembers one that isn't allowed.
  bool may_reach(const std::string& address);
  // Keeps a line of the header if http() was asked to. If a header comes twice, the last one counts.
  void keep_header(std::string_view text);
  bool waits_for_turn(std::size_t size);     // else these bytes count for this turn
  void hand_out(std::string_view text);      // as a frame, unless the call is over
  Result<void> take(std::string_view part);  // of the reply's body
  Result<void> take_end();
  bool has_whole_object() const;  // the reply so far is one JSON object, with its last brace
};

}  // namespace reconcile::curl
