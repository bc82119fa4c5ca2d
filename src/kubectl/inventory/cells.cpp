#include "src/kubectl/inventory/cells.hpp"

#include <arpa/inet.h>

#include <algorithm>
#include <array>
#include <sstream>

#include "controllers/common/network.hpp"
#include "reconcile/base/strings.hpp"
#include "reconcile/json/bounds.hpp"

namespace endstate::kubectl {
namespace {

auto bad_cell(std::string why) { return reconcile::fail(reconcile::Code::invalid, std::move(why)); }

// Returns whether the whole cell matches an extended regular expression.
bool cell_is(const std::string& cell, const std::string& pattern) { return reconcile::matches_pattern("^(" + pattern + ")$", cell); }

constexpr const char* cell_dns_label = "[a-z0-9]([-a-z0-9]*[a-z0-9])?";
constexpr const char* cell_label_word = "[A-Za-z0-9]([-A-Za-z0-9_.]*[A-Za-z0-9])?";
constexpr const char* format_as_text = ": format the column as text, and enter the value again";

bool is_dns_name_cell(const std::string& cell) {
  return cell.size() <= 253 && cell_is(cell, std::string(cell_dns_label) + "([.]" + cell_dns_label + ")*") &&
         !cell_is(cell, ".*[^.]{64}.*");
}

// As NetBox and `ip address` write it: 192.0.2.11/24. The first address of a network is no host's, except in a /31 (RFC 3021).
bool is_address_in_network(const std::string& text) {
  if (!cell_is(text, "[0-9a-f:.]+/[1-9][0-9]{0,2}")) return false;
  const auto address = text.substr(0, text.find('/'));
  const bool is_v6 = address.find(':') != std::string::npos;
  const int bits = is_v6 ? 128 : 32, length = std::stoi(text.substr(address.size() + 1));
  std::array<unsigned char, 16> bytes{};
  if (length > bits || ::inet_pton(is_v6 ? AF_INET6 : AF_INET, address.c_str(), bytes.data()) != 1) return false;
  for (auto bit = static_cast<unsigned>(length); bit < static_cast<unsigned>(bits); ++bit)
    if ((bytes.at(bit / 8) & (0x80U >> (bit % 8))) != 0) return true;
  return length >= bits - 1;
}

// Returns why a cell is something that a spreadsheet has made of the value, or "".
std::string spreadsheet_damage(const std::string& cell) {
  if (cell_is(cell, "#+|#[A-Z/0]+[!?]|#N/A|=.*")) return "is a formula of the spreadsheet, or its error: enter the value itself";
  if (cell_is(cell, "[0-9]([.,][0-9]+)?[Ee][+][0-9]+|[0-9][.,][0-9]+[Ee][0-9]+"))
    return std::string("is a number that a spreadsheet has rounded") + format_as_text;
  const std::string month = "(Jan|Feb|Mar|Apr|May|Jun|Jul|Aug|Sep|Oct|Nov|Dec)";
  if (cell_is(cell, "[0-9]{1,2}-" + month + "(-[0-9]{2,4})?|" + month + "-[0-9]{2}|[0-9]{1,2}/[0-9]{1,2}/(19|20)[0-9]{2}"))
    return std::string("is a date, which a spreadsheet has probably made of the value") + format_as_text;
  return {};
}

reconcile::Result<void> add_label(const std::string& pair, std::map<std::string, std::string>& labels) {
  const auto equals = pair.find('=');
  if (equals == std::string::npos) return bad_cell("isn't a list of KEY=VALUE: write it like gpu=a100,pool=batch");
  const auto key = pair.substr(0, equals), value = pair.substr(equals + 1);
  const auto slash = key.find('/');
  const auto name = slash == std::string::npos ? key : key.substr(slash + 1);
  const std::string rule = "at most 63 letters, digits, '-', '_' and '.', with a letter or digit at both ends";
  if (name.size() > 63 || !cell_is(name, cell_label_word) || (slash != std::string::npos && !is_dns_name_cell(key.substr(0, slash))))
    return bad_cell("has an invalid key: a key has " + rule + ", after an optional prefix like example.com/");
  if (value.size() > 63 || (!value.empty() && !cell_is(value, cell_label_word)))
    return bad_cell("has an invalid value for " + key + ": a value has " + rule);
  if (labels.try_emplace(key, value).first->second != value) return bad_cell("has two values for " + key + ": keep one");
  return {};
}

}  // namespace

reconcile::Result<std::string> name_cell(const std::string& cell) {
  if (auto damage = spreadsheet_damage(cell); !damage.empty()) return bad_cell(std::move(damage));
  auto name = reconcile::lower(cell);
  if (name.find('.') != std::string::npos) return bad_cell("has dots, which a Host's name can't have: leave out the domain");
  if (name.size() > 63) return bad_cell("has more than 63 characters: choose a shorter name");
  if (!cell_is(name, cell_dns_label)) return bad_cell("is no valid name: use a-z, 0-9 and '-', with a letter or digit at both ends");
  return name;
}

reconcile::Result<std::string> address_cell(const std::string& cell) {
  auto text = reconcile::lower(cell);
  if (const auto slash = text.find('/'); slash != std::string::npos && is_address_in_network(text)) text.erase(slash);
  if (text.starts_with('[') && text.ends_with(']')) text = text.substr(1, text.size() - 2);
  if (const auto address = canonical_address(text)) {
    if (in_range("0.0.0.0/8", *address) || in_range("224.0.0.0/3", *address) || in_range("ff00::/8", *address) || *address == "::")
      return bad_cell("is reserved, and no host has it: give the host's own address");
    return *address;
  }
  if (cell_is(text, "[0-9a-f:.]+/[0-9.]+")) return bad_cell("is a network, or has a mask or a wrong length: give only the host's address");
  if (cell_is(text, "[^:]+:[0-9]+|\\[.*\\]:[0-9]+")) return bad_cell("has a port: give only the address");
  if (cell_is(text, "[0-9]{1,3}([.][0-9]{1,3}){3}") && cell_is(text, "(.*[.])?0[0-9].*"))
    return bad_cell("has leading zeros, which some programs read as octal: write it without them");
  if (cell_is(text, "[0-9, ]+") || !spreadsheet_damage(cell).empty())
    return bad_cell(std::string("is no address, but perhaps what a spreadsheet has made of one") + format_as_text);
  if (text.ends_with('.')) text.pop_back();
  // A last part that is a number, or three numbers and one more part, is a mistyped IP address (RFC 1123, section 2.1).
  if (!is_dns_name_cell(text) || cell_is(text, "(.*[.])?[0-9]+|([0-9]+[.]){3}[^.]*"))
    return bad_cell("is neither an IP address nor a DNS name: give one, like 10.0.0.11 or h1.example.com");
  return text;
}

reconcile::Result<std::string> bmc_cell(const std::string& cell) {
  if (cell.find('@') != std::string::npos) return bad_cell("has a user or a password: put them into a Secret, and give --bmc-secret");
  auto text = reconcile::lower(cell);
  const std::string scheme = text.starts_with("http://") ? "http://" : "https://";
  if (text.starts_with(scheme)) text.erase(0, scheme.size());
  if (text.find("://") != std::string::npos) return bad_cell("isn't an address for Redfish: write it like https://10.0.1.11");
  if (const auto slash = text.find('/'); slash != std::string::npos) {
    if (!is_address_in_network(text) && !cell_is(text.substr(slash), "(/redfish(/v1)?)?/?"))
      return bad_cell("has a path: give only the address, like https://10.0.1.11");
    text.erase(slash);
  }
  std::string port;
  if (cell_is(text, "([^:]+|\\[.*\\]):[0-9]{1,5}")) {
    port = text.substr(text.rfind(':'));
    text.erase(text.rfind(':'));
    if (const int number = std::stoi(port.substr(1)); number < 1 || number > 65535) return bad_cell("has a port outside of 1 to 65535");
  }
  const auto host = address_cell(text);
  if (!host) return reconcile::fail(host.error());
  if (scheme == "http://" && *host != "localhost" && *host != "::1" && !in_range("127.0.0.0/8", *host))
    return bad_cell("would get its password unencrypted: use https://");
  return scheme + (host->find(':') == std::string::npos ? *host : "[" + *host + "]") + port;
}

reconcile::Result<std::string> serial_cell(const std::string& cell) {
  if (cell_is(cell, "[0-9]+[.,]0{1,2}|[0-9]{1,3}([.,' ][0-9]{3})+([.,]0{1,2})?"))
    return bad_cell(std::string("is formatted as a number, which a spreadsheet may have changed") + format_as_text);
  return text_cell(cell, 128);
}

reconcile::Result<std::string> text_cell(const std::string& cell, std::size_t most_characters) {
  if (auto damage = spreadsheet_damage(cell); !damage.empty()) return bad_cell(std::move(damage));
  if (std::any_of(cell.begin(), cell.end(), [](unsigned char c) { return c < ' ' || c == 0x7F; }) ||
      cell.find("\uFFFD") != std::string::npos)
    return bad_cell("has a control character or a damaged one: enter the value again");
  const auto characters = std::count_if(cell.begin(), cell.end(), [](unsigned char c) { return (c & 0xC0U) != 0x80U; });
  if (static_cast<std::size_t>(characters) > most_characters)
    return bad_cell("has more than " + std::to_string(most_characters) + " characters: shorten it");
  return cell;
}

reconcile::Result<std::map<std::string, std::string>> labels_cell(const std::string& cell) {
  std::string text;
  for (std::size_t i = 0; i < cell.size(); ++i) {
    // "a = b" is one label, but "a= b=c" are two.
    const bool joins = cell[i] == ' ' && i > 0 && i + 1 < cell.size() &&
                       (cell[i + 1] == '=' || (cell[i - 1] == '=' && cell.find('=', i) >= cell.find_first_of(" ,;", i + 1)));
    if (!joins) text += cell[i] == ',' || cell[i] == ';' ? ' ' : cell[i];
  }
  std::map<std::string, std::string> labels;
  std::istringstream pairs(text);
  for (std::string pair; pairs >> pair;)
    if (auto added = add_label(pair, labels); !added) return reconcile::fail(added.error());
  return labels;
}

std::string unfinished_value(const std::string& cell) {
  const auto has = [&](std::string_view signs) { return cell.find(signs) != std::string::npos; };
  if (has("{{") || has("{%") || has("{#") || has("${") || has("$(") || has("<%"))
    return "is a template that nothing has filled in: give the value itself";
  if (has("$ANSIBLE_VAULT") || cell.starts_with("!vault") || cell.starts_with("ENC[")) return "is encrypted: give it as plain text";
  const bool is_in_brackets = cell.starts_with('[') || cell.starts_with('{') || cell.starts_with('<') || cell.starts_with("map[");
  if (is_in_brackets && cell_is(cell, R"((map)?\[.*\]|[{].*[}]|<.*>)") && !cell_is(cell, R"(\[[0-9A-Fa-f.]*:[0-9A-Fa-f:.]*\])"))
    return "is a list or an object as a program prints it: give one text";
  return {};
}

bool is_placeholder(const std::string& cell) {
  const auto text = reconcile::lower(cell);
  return text == "-" || text == "--" || text == "\u2013" || text == "\u2014" || text == "n/a" || text == "null" || text == "none" ||
         text == "<none>" || text == "<nil>" || text == "undefined" || text == "unknown" || text == "tbd" || text == "?" || cell == "NaN";
}

}  // namespace endstate::kubectl
