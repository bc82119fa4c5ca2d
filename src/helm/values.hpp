// The values of charts, and how secret ones are kept out of messages. Pure.
#pragma once
#include "reconcile/base/result.hpp"
#include "src/catalog/fields.hpp"

namespace endstate {

reconcile::Result<Json> parse_chart_values(std::string_view yaml);      // always a map. No error quotes a value
void merge_chart_values(Json& into, const Json& from);                  // as Helm merges files: a null stays, and a list is replaced
void collect_texts(const Json& values, std::vector<std::string>& out);  // of strings and numbers

std::vector<std::string> keys_lacking(const Json& values, const Json& in);  // as paths with dots

// Helm reads the numbers of a file as floats, and prints 1000000 as 1e+06. Returns their paths, as --set takes them, and digits.
std::vector<std::pair<std::string, std::string>> large_integers_in(const Json& values);

inline constexpr std::string_view helm_lacks_memory = "it has too little memory: if that lasts, raise the operator's memory limit";

// Returns the error in what Helm has printed, without its warnings, and without anything that may be a part of a Secret.
std::string helm_error_in(std::string said, const std::vector<std::string>& secrets);

}  // namespace endstate
