// Converts between YAML and JSON. Reading is strict, because users write this YAML: a text that YAML would silently interpret as something
// else is rejected.
//
// These are errors: aliases, merge keys (<<), duplicate keys, keys that aren't scalars, tags other than YAML's own, .inf and .nan, and
// integers with a leading zero (which some readers take as octal). yes, no, on, off, y and n are strings; only true and false are booleans
// (YAML 1.2's core schema). The limits are 16 MiB, 100 levels and 1,000 documents. Errors are Code::invalid and contain line and column.
// They quote no value, because it may be a password. If a tab, a non-breaking space or another invisible character is the cause, they
// name it.
#pragma once
#include <functional>
#include <string>
#include <string_view>
#include <vector>

#include "reconcile/base/result.hpp"

namespace reconcile {

// Converts a text with at most one document to JSON without white space. An empty text results in null.
Result<std::string> yaml_to_json(std::string_view yaml);

struct YamlScalar {
  std::string text;
  bool plain = false;  // its text decides on its type; false: it is a string
};
// The same, but each key and each value that is a scalar is passed to `edit` first. Whatever that makes of it, it stays one scalar. An
// error of `edit` is returned with the scalar's line and column.
Result<std::string> yaml_to_json(std::string_view yaml, const std::function<Result<void>(YamlScalar&)>& edit);

// Converts each document that isn't empty.
Result<std::vector<std::string>> yaml_documents_to_json(std::string_view yaml);

// A key or a value with a character that looks like a space, or like nothing, but is text for YAML: a non-breaking space and its kin.
struct YamlOddity {
  std::string scalar;
  bool is_key = false;
  std::string message;  // names the line, the column and the character, and says what to do
};
struct YamlDocument {
  std::string json;
  std::vector<YamlOddity> oddities;  // the first 16
};
// The same for readers that know which keys and values they expect, and can so tell whether an oddity is the cause of an error.
Result<std::vector<YamlDocument>> yaml_documents(std::string_view yaml);

// Converts the first document as client-go reads a kubeconfig (sigs.k8s.io/yaml over go-yaml's Unmarshal, not strict). Further documents
// are ignored; aliases (*name) and merge keys (<<) are expanded, up to 1 MiB; if a key occurs twice, the last value is used. Everything
// else is as above.
Result<std::string> yaml_config_to_json(std::string_view yaml);

// Writes block style and keeps the order of keys. Returns Code::invalid if the JSON can't be parsed.
Result<std::string> json_to_yaml(std::string_view json);

}  // namespace reconcile
