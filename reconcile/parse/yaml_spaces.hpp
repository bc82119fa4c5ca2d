// Finds characters that look like a space, or like nothing, but are no space for YAML. Editors, web pages and chat programs put them into
// texts. For yaml.cpp only. Pure.
#pragma once
#include <cstddef>
#include <optional>
#include <string>
#include <string_view>

namespace reconcile {

// Returns the offset of the first non-breaking, wide or invisible space in UTF-8 text, or npos. Tabs don't count.
std::size_t find_odd_space(std::string_view text, std::size_t from = 0);

// Returns "line 3, column 1: a non-breaking space (U+00A0) ..." for the tab or odd space at `offset`, which is in that line (from 1).
std::string odd_space_message(std::string_view text, std::size_t offset, std::size_t line);

// Returns that message if such a character explains an error in that line (from 1): one in the line itself, or one before it that stands
// where YAML needs a space. Those in comments, quotes and blocks of text are harmless.
std::optional<std::string> odd_space_behind_error(std::string_view yaml, std::size_t line);

}  // namespace reconcile
