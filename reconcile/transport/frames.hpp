// frames: split a response body into frames while it is being received: a watch stream into events, a list into items. Pure. JSON is not
// parsed, and only an incomplete frame is buffered. A frame that is complete within one chunk is passed on without a copy.
#pragma once
#include <cstddef>
#include <cstdint>
#include <functional>
#include <string>
#include <string_view>

#include "reconcile/base/result.hpp"

namespace reconcile {

inline constexpr std::size_t max_frame = std::size_t{16} << 20;
using FrameSink = std::function<void(std::string_view frame)>;  // the frame is valid during the call only

// Splits the stream of a watch: JSON values, each terminated by a newline (apimachinery's json framer; JSON strings have no raw newline).
// A line that is no event is an error, and isn't passed on.
class WatchSplitter {
 public:
  explicit WatchSplitter(std::size_t limit = max_frame) : limit_(limit) {}
  Result<void> feed(std::string_view chunk, const FrameSink& sink);
  Result<void> finish() const;  // returns an error if the stream ended inside an event

 private:
  std::size_t limit_;
  std::string part_;
};

// Splits a list: {"kind":"MachineList","metadata":{...},"items":[{...},...]}, with its members in any order. Every item becomes one frame,
// unchanged (the API server omits apiVersion and kind of items). The last frame is {"metadata":{...}}. A frame ends where its braces
// balance; the decoder checks whether it is valid JSON.
class ListSplitter {
 public:
  explicit ListSplitter(std::size_t limit = max_frame) : limit_(limit) {}
  Result<void> feed(std::string_view chunk, const FrameSink& sink);
  bool is_complete() const { return at_ == At::end; }  // the outermost object has ended
  // Emits the last frame. Returns an error if the text is truncated, if more text follows the list, or if the object has no items.
  Result<void> finish(const FrameSink& sink);
  // Returns the body if it is a metav1.Status instead of a list, otherwise "". To be called after the last feed().
  std::string_view status() const { return status_ ? std::string_view(rest_) : std::string_view(); }

 private:
  enum class At : std::uint8_t {
    start,  // before the list
    key_or_end,
    key,  // key_or_end: the first member, or an empty object; key: a further member
    in_key,
    colon,
    value,
    in_string,
    in_scalar,
    in_nested,  // in the value of a member other than items
    comma_or_end,
    item_or_end,
    item,
    in_item,
    item_comma_or_end,
    end,
  };
  // Consumes at least one byte of `chunk` at `i`, or changes at_.
  Result<void> step(std::string_view chunk, std::size_t& i, const FrameSink& sink);
  Result<void> step_between(char c);   // handles the structure around values
  Result<void> step_in_value(char c);  // handles the value of a member
  Result<void> take_item(std::string_view chunk, std::size_t& i, const FrameSink& sink);
  void begin_value(char c);
  void end_value();

  std::size_t limit_;
  At at_ = At::start;
  bool quoted_ = false, escaped_ = false;  // inside a string; after a backslash in a string
  std::size_t depth_ = 0;
  std::string key_;                                  // the undecoded name of the member whose value is being read
  std::size_t value_at_ = 0;                         // the offset of that value in rest_
  std::size_t metadata_at_ = 0, metadata_size_ = 0;  // the position of the list's metadata in rest_
  bool status_ = false, items_ = false;
  std::string rest_;  // the body without its items
  std::string part_;  // the beginning of an item that was not complete in its chunk
};

}  // namespace reconcile
