// Makes the last output of a program safe for an object that others may read. Pure.
#pragma once
#include <string>
#include <string_view>

namespace endstate::agent {

// Returns the last lines that aren't empty, joined, without secrets (without_secrets()). Keeps the latest ones, at most `lines`
// and about `bytes`.
std::string last_lines(std::string_view output, std::size_t lines = 5, std::size_t bytes = 500, const char* separator = " | ");

// Replaces by "***" what may be a secret: values that are called a password, a token or the like, values of environment variables, names
// and passwords in URLs, and long words that look random. It rather removes too much than too little.
std::string without_secrets(std::string line);

// The same for each line of a program's output. The bodies of PEM blocks go as well.
std::string lines_without_secrets(std::string_view output);

}  // namespace endstate::agent
