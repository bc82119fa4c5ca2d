// The hash behind hash_of() (encode.hpp), with which bounded texts end, too. Stored names depend on it, so it must never change. Pure.
#pragma once
#include <cstdint>
#include <string>
#include <string_view>

namespace reconcile {

inline std::string short_hash(std::string_view canonical) {
  constexpr std::string_view alphabet = "bcdfghjklmnpqrstvwxz2456789";
  std::uint64_t hash = 14695981039346656037ULL;
  for (const char c : canonical) hash = (hash ^ static_cast<unsigned char>(c)) * 1099511628211ULL;
  std::string out;
  for (int i = 0; i < 10; ++i, hash /= alphabet.size()) out += alphabet[hash % alphabet.size()];
  return out;
}

}  // namespace reconcile
