#include "reconcile/transport/curl/transfer.hpp"

#include <openssl/crypto.h>

#include <algorithm>
#include <utility>

#include "reconcile/base/strings.hpp"
#include "reconcile/transport/api_error.hpp"

namespace reconcile::curl {
namespace {

constexpr std::size_t max_error_body = std::size_t{64} << 10;
constexpr std::size_t max_kept_header = std::size_t{8} << 10;  // a longer line of an answer's header is not returned by http()

}  // namespace

Transfer::~Transfer() {  // both bodies may contain a Secret
  for (auto* text : {&request.body, &body, &plain.bearer_token, &plain.password}) OPENSSL_cleanse(text->data(), text->size());
  for (auto& header : plain.headers) OPENSSL_cleanse(header.value.data(), header.value.size());
}

void Transfer::begin_try(MonoTime now) {
  ++tries;
  started = heard = now;
  stage = Stage::on_wire;
  sent = sent_twice = false;
  status = 0;
  ends = {};
  bytes = 0;
  detail[0] = '\0';
  body.clear();
  kept.clear();
  refused_address.clear();
  broken.reset();
  if (shape == Shape::list) splitter.emplace<ListSplitter>();
  if (shape == Shape::watch) splitter.emplace<WatchSplitter>();
}

bool Transfer::may_reach(const std::string& address) {
  if (may_connect(address, plain.reserved)) return true;
  refused_address = address;
  return false;
}

void Transfer::keep_header(std::string_view text) {
  const auto colon = text.find(':');
  if (plain.keep.empty() || colon == std::string_view::npos || text.size() > max_kept_header) return;
  auto name = lower(text.substr(0, colon));
  if (std::find(plain.keep.begin(), plain.keep.end(), name) == plain.keep.end()) return;
  text.remove_prefix(colon + 1);
  constexpr std::string_view blanks = " \t\r\n";
  const auto begin = text.find_first_not_of(blanks);
  const auto value = begin == std::string_view::npos ? std::string_view() : text.substr(begin, text.find_last_not_of(blanks) + 1 - begin);
  std::erase_if(kept, [&](const HttpHeader& h) { return h.name == name; });
  kept.push_back({std::move(name), std::string(value)});
}

bool Transfer::waits_for_turn(std::size_t size) {
  if (pace == nullptr) return false;
  if (std::exchange(turn, pace->turn) != pace->turn) turn_bytes = 0;
  if (turn_bytes >= StreamPace::share) {
    if (std::ranges::count(pace->waiting, this) == 0) pace->waiting.push_back(this);
    return true;
  }
  turn_bytes += size;
  return false;
}

void Transfer::hand_out(std::string_view text) {
  if (stage == Stage::over) return;
  handed_out = true;
  frame(text);
}

Result<void> Transfer::take(std::string_view part) {
  const FrameSink sink = [this](std::string_view text) { hand_out(text); };
  if (!ok() && connection) {
    body.append(part.substr(0, max_error_body - std::min(max_error_body, body.size())));
    return {};
  }
  if (auto* list = std::get_if<ListSplitter>(&splitter)) return list->feed(part, sink);
  if (auto* watch = std::get_if<WatchSplitter>(&splitter)) return watch->feed(part, sink);
  if (body.size() + part.size() > max_body)
    return fail(Error{Code::invalid, "the reply has more than " + std::to_string(max_body) + " bytes", {}, "ReplyTooLong"});
  body.append(part);
  return {};
}

bool Transfer::has_whole_object() const {
  if (const auto* list = std::get_if<ListSplitter>(&splitter)) return list->is_complete();
  ListSplitter object;
  return object.feed(body, [](std::string_view) {}) && object.is_complete();
}

Result<void> Transfer::take_end() {
  const FrameSink sink = [this](std::string_view text) { hand_out(text); };
  if (auto* list = std::get_if<ListSplitter>(&splitter)) {
    if (!list->status().empty()) return fail(api_error(0, list->status()));
    return list->finish(sink);
  }
  if (auto* watch = std::get_if<WatchSplitter>(&splitter)) return watch->finish();
  if (!body.empty()) hand_out(body);
  return {};
}

}  // namespace reconcile::curl
