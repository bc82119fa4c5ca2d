// How long the token of an enrolment is valid. The time is a part of the request (the annotation endstate.dev/enrol), "<id>;ttl=<seconds>",
// so it can't stay on the Host and apply to a later request. Pure.
#pragma once
#include <algorithm>
#include <charconv>
#include <chrono>
#include <string>
#include <string_view>

#include "apis/v1alpha1/enrolment.hpp"

namespace endstate::enrolment {

// User data remains readable on a host and at its provider, so no token is valid for long.
inline constexpr std::chrono::seconds shortest_token_life{60}, longest_token_life = std::chrono::days(7);
inline constexpr std::string_view token_life_mark = ";ttl=";

inline std::string with_token_life(const std::string& request, std::chrono::seconds life) {
  return request + std::string(token_life_mark) + std::to_string(life.count());
}

// A request without a readable time gets the usual hour.
inline std::chrono::seconds requested_token_life(std::string_view request) {
  const auto at = request.rfind(token_life_mark);
  if (at == std::string_view::npos) return v1alpha1::enrolment::token_life;
  request.remove_prefix(at + token_life_mark.size());
  std::int64_t seconds = 0;
  const auto [end, error] = std::from_chars(request.data(), request.data() + request.size(), seconds);
  if (error != std::errc() || end != request.data() + request.size()) return v1alpha1::enrolment::token_life;
  return std::clamp(std::chrono::seconds(seconds), shortest_token_life, longest_token_life);
}

}  // namespace endstate::enrolment
