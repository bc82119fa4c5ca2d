#include "src/kubectl/inventory/inventory.hpp"

#include <algorithm>
#include <array>
#include <optional>

#include "controllers/common/network.hpp"
#include "reconcile/base/strings.hpp"
#include "src/kubectl/input/csv.hpp"
#include "src/kubectl/inventory/ansible.hpp"
#include "src/kubectl/inventory/cells.hpp"
#include "src/kubectl/text/text.hpp"

namespace endstate::kubectl {
namespace {

struct InventoryColumn {
  std::string_view title;
  std::string_view other_titles;       // in the form of title_key(), between blanks; they count only if `title` is missing
  std::string InventoryHost::*member;  // null: the labels
  reconcile::Result<std::string> (*read)(const std::string&);
  std::string_view netbox_titles{};  // the same, if the others are missing, too; the first that a header has counts
};
// The limits are those of Hardware in apis/v1alpha1/machine.hpp.
reconcile::Result<std::string> short_text_cell(const std::string& cell) { return text_cell(cell, 63); }
reconcile::Result<std::string> long_text_cell(const std::string& cell) { return text_cell(cell, 128); }
constexpr std::size_t required_columns = 2;  // the first ones
constexpr std::array<InventoryColumn, 10> inventory_columns{{
    {"name", " hostname host ", &InventoryHost::name, name_cell},
    {"address", " ip ipaddress ", &InventoryHost::address, address_cell,
     " ipv4address primaryipv4 primaryip4 primaryip ipv6address primaryipv6 primaryip6 "},
    {"idc", " datacenter datacentre ", &InventoryHost::idc, short_text_cell, " site "},
    {"room", "", &InventoryHost::room, short_text_cell, " location "},
    {"rack", "", &InventoryHost::rack, short_text_cell},
    {"serialNumber", " serial serialno servicetag ", &InventoryHost::serial_number, serial_cell},
    {"vendor", " manufacturer ", &InventoryHost::vendor, short_text_cell},
    {"model", "", &InventoryHost::model, long_text_cell, " devicetype type "},
    {"bmc", " bmcaddress bmcip bmcurl ", &InventoryHost::bmc, bmc_cell, " oobip outofbandip "},
    {"labels", " label ", nullptr, nullptr},
}};

// "Serial number", "serial_number" and "serialNumber" are the same title.
std::string title_key(std::string_view title) {
  auto key = reconcile::lower(title);
  std::erase_if(key, [](char c) { return std::string_view(" _-.:*#").find(c) != std::string_view::npos; });
  return key;
}

bool is_secret_title(std::string_view title) {
  const auto key = title_key(title);
  for (const char* word : {"pass", "pwd", "kennwort", "secret", "token", "credential"})
    if (key.find(word) != std::string::npos) return true;
  return key.ends_with("pw");
}

// Returns the places in a header that have the title of a column.
std::vector<std::size_t> places_of(const InventoryColumn& column, const CsvRow& header) {
  std::vector<std::size_t> exact, others;
  const auto wanted = title_key(column.title);
  for (std::size_t i = 0; i < header.cells.size(); ++i) {
    const auto key = title_key(header.cells[i]);
    if (key == wanted) exact.push_back(i);
    if (column.other_titles.find(" " + key + " ") != std::string_view::npos) others.push_back(i);
  }
  if (!exact.empty() || !others.empty()) return exact.empty() ? others : exact;
  const auto rank = [&](const std::string& cell) { return column.netbox_titles.find(" " + title_key(cell) + " "); };
  const auto best = std::ranges::min_element(header.cells, {}, rank);
  if (best == header.cells.end() || rank(*best) == std::string_view::npos) return {};
  return {static_cast<std::size_t>(best - header.cells.begin())};
}

std::string shown_cell(const std::string& cell) { return "\"" + clip(plain(cell), 80) + "\""; }
bool is_filled_cell(const std::string& cell) { return !cell.empty(); }

struct InventoryTable {
  CsvRow header;
  std::vector<CsvRow> rows;  // below the header
  bool is_of_ansible = false;
  std::vector<std::string> problems{};
};
// The header is the first row that has the required titles, with any separator.
std::optional<InventoryTable> find_table(std::string_view text) {
  std::optional<InventoryTable> found;
  for (const char separator : take_separators(text)) {
    const auto rows = csv_rows(text, separator);
    const auto header = std::find_if(rows.begin(), rows.end(), [](const CsvRow& row) {
      return !places_of(inventory_columns[0], row).empty() && !places_of(inventory_columns[1], row).empty();
    });
    if (header != rows.end() && (!found || header->number < found->header.number)) found = {*header, {header + 1, rows.end()}};
  }
  return found;
}

reconcile::Result<InventoryTable> table_in(std::string_view bytes, const std::vector<std::string>& groups) {
  const auto text = table_text(bytes);
  if (!text) return reconcile::fail(text.error());
  if (text->empty()) return reconcile::fail(reconcile::Code::invalid, "it is empty");
  if (!text->starts_with('{')) {
    if (auto table = find_table(*text)) return std::move(*table);
    return reconcile::fail(reconcile::Code::invalid,
                           "no row has the titles \"name\" and \"address\": begin with a header like name,address,idc,rack");
  }
  const auto read = ansible_table(*text, groups);
  if (!read) return reconcile::fail(read.error());
  if (read->rows.size() == 1) return reconcile::fail(reconcile::Code::invalid, "Ansible's inventory has no hosts");
  return InventoryTable{read->rows.front(), {read->rows.begin() + 1, read->rows.end()}, true, read->problems};
}

class InventoryReader {
 public:
  InventoryReader(const InventoryTable& table, InventoryFile& out) : table_(table), header_(table.header), out_(out) {}

  void read_header() {
    std::vector<bool> used(header_.cells.size());
    for (std::size_t c = 0; c < inventory_columns.size(); ++c) {
      const auto places = places_of(inventory_columns[c], header_);
      if (places.empty()) continue;
      const std::string title(inventory_columns[c].title);
      const auto& written = header_.cells[places[0]];
      if (places.size() > 1)
        problem(header_, "the columns " + shown_cell(written) + " and " + shown_cell(header_.cells[places[1]]) + " both mean " + title +
                             ": rename or remove one");
      else if (title_key(written) != title_key(title))
        out_.notes.push_back("the column " + shown_cell(written) + " is read as " + title);
      places_[c] = places[0];
      used[places[0]] = true;
    }
    std::string ignored;
    for (std::size_t i = 0; i < used.size(); ++i) {
      const auto& title = header_.cells[i];
      if (used[i] || title.empty()) continue;
      if (is_secret_title(title)) {
        has_secrets_ = true;
        out_.notes.push_back("the column " + shown_cell(title) + " isn't read: put BMC passwords into a Secret, and give --bmc-secret");
      } else {
        ignored.append(ignored.empty() ? "" : ", ").append(shown_cell(title));
      }
    }
    if (!ignored.empty()) out_.notes.push_back("these columns aren't read: " + ignored);
  }

  void read_row(const CsvRow& row) {
    if (row.broken) return problem(row, "a quoted cell doesn't end with its quote: close it, and write a quote inside it twice");
    if (has_no_host(row)) return;
    const auto width = static_cast<std::ptrdiff_t>(std::min(header_.cells.size(), row.cells.size()));
    if (std::any_of(row.cells.begin() + width, row.cells.end(), is_filled_cell))
      return problem(row, "it has " + std::to_string(row.cells.size()) + " cells, and the header " + std::to_string(header_.cells.size()) +
                              ": put a cell that contains the separator into quotes");
    // With a cell too few, a password may stand in any column.
    if (has_secrets_ && row.cells.size() < header_.cells.size())
      return problem(row, "it has fewer cells than the header, so a password may be in another column: add the missing separators");
    InventoryHost host{.row = row.number};
    for (std::size_t c = 0; c < inventory_columns.size(); ++c) read_cell(row, c, host);
    if (in_range("127.0.0.0/8", host.address) || host.address == "::1" || host.address == "localhost")
      out_.notes.push_back(at(row) + host.address + " is a loopback address, for which a kubelet gets no certificate");
    check_unique(row, "name", host.name, out_.problems);
    check_unique(row, "address", host.address, out_.problems);
    check_unique(row, "bmc", host.bmc, out_.problems);
    check_unique(row, "serialNumber", host.serial_number, out_.notes);  // the nodes of one chassis may share it
    out_.hosts.push_back(std::move(host));
  }

 private:
  std::string place(const CsvRow& row) const {
    return table_.is_of_ansible ? "host " + shown_cell(row.cells.front()) : "row " + std::to_string(row.number);
  }
  std::string at(const CsvRow& row) const { return place(row) + ": "; }
  void problem(const CsvRow& row, const std::string& what) { out_.problems.push_back(at(row) + what); }

  // An empty row, the header again, a comment, or Markdown's fence. An error of a formula also begins with '#'.
  bool has_no_host(const CsvRow& row) const {
    const auto filled = std::count_if(row.cells.begin(), row.cells.end(), is_filled_cell);
    const auto& first = row.cells.front();
    const bool is_comment = first.starts_with('#') && (filled == 1 || (places_[0] == 0U && text_cell(first, first.size())));
    return filled == 0 || row.cells == header_.cells || is_comment || (filled == 1 && first == "```");
  }

  void read_cell(const CsvRow& row, std::size_t c, InventoryHost& host) {
    const auto& column = inventory_columns[c];
    const std::string title(column.title);
    const auto place = places_[c].value_or(row.cells.size());
    const auto cell = place < row.cells.size() ? row.cells[place] : std::string();
    if (cell.empty() || is_placeholder(cell)) {
      if (c < required_columns) problem(row, "the " + title + " is missing: enter it, or remove the row");
      return;
    }
    const auto refuse = [&](const reconcile::Error& error) {
      const bool has_login = cell.find('@') != std::string::npos;
      problem(row, title + " " + (has_login ? "" : shown_cell(cell) + " ") + error.message);
    };
    if (const auto why = unfinished_value(cell); !why.empty()) return problem(row, title + " " + why);
    if (column.member == nullptr) {
      auto labels = labels_cell(cell);
      if (!labels) return refuse(labels.error());
      host.labels = std::move(*labels);
      return;
    }
    auto value = column.read(cell);
    if (!value) return refuse(value.error());
    host.*column.member = std::move(*value);
  }

  void check_unique(const CsvRow& row, const std::string& title, const std::string& value, std::vector<std::string>& into) {
    if (value.empty()) return;
    const auto [first, is_new] = seen_.try_emplace({title, value}, place(row));
    if (!is_new) into.push_back(at(row) + title + " " + shown_cell(value) + " is also in " + first->second + ": each host needs its own");
  }

  const InventoryTable& table_;
  const CsvRow& header_;
  InventoryFile& out_;
  std::array<std::optional<std::size_t>, inventory_columns.size()> places_{};
  bool has_secrets_ = false;
  std::map<std::pair<std::string, std::string>, std::string> seen_;  // the first row with a title's value
};

}  // namespace

InventoryFile read_inventory(std::string_view bytes, const std::vector<std::string>& groups) {
  InventoryFile out;
  const auto table = table_in(bytes, groups);
  if (!table) return {.problems = {table.error().message}};
  if (!groups.empty() && !table->is_of_ansible) return {.problems = {"--group is for an inventory of Ansible, and this is a table"}};
  InventoryReader reader(*table, out);
  reader.read_header();
  if (!out.problems.empty()) return out;
  out.problems = table->problems;
  for (const auto& row : table->rows) reader.read_row(row);
  if (out.hosts.empty() && out.problems.empty()) out.problems.emplace_back("there are no hosts below the header");
  return out;
}

}  // namespace endstate::kubectl
