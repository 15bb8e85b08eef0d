#include "core/client/alloc/remote_files.hpp"

#include <boost/json/parse.hpp>
#include <boost/json/value.hpp>

#include "core/base/base64.hpp"
#include "core/describe/loose_json.hpp"

namespace core::client {
namespace {

std::optional<boost::json::value> remote_json(std::string_view body) {
  boost::system::error_code error;
  boost::json::value value = boost::json::parse(body, error);
  if (error) return std::nullopt;
  return std::make_optional(std::move(value));
}

// Reads a path field. If the path is not valid UTF-8, the response also has it in base64, in the field `name` +
// "Bytes".
std::string remote_path(const boost::json::value& value, const std::string& name) {
  const auto bytes = base::from_base64(describe::LooseJson(value, name + "Bytes").text());
  return bytes && !bytes->empty() ? *bytes : describe::LooseJson(value, name).text();
}

std::uint64_t remote_number(const boost::json::value& value, std::string_view name) {
  boost::system::error_code error;
  const auto number = describe::LooseJson(value, name).value().to_number<std::uint64_t>(error);
  return error ? 0 : number;
}

// Returns the file type from a Go file mode string such as "dgrwxr-x---". The string has letters for the type and
// special bits, followed by nine characters for the permissions.
RemoteFile::Kind kind_of_mode(std::string_view text) {
  using enum RemoteFile::Kind;
  if (text.starts_with('d')) return folder;
  if (text.starts_with('L')) return link;
  return text.find_first_of("pSD") == 0 ? special : file;
}

std::uint32_t bits_of_mode(std::string_view text) {
  constexpr std::size_t rights = 9;
  constexpr std::uint32_t setgid = 02000;
  constexpr std::uint32_t sticky = 01000;
  if (text.size() < rights) return 0600;
  const std::string_view letters = text.substr(0, text.size() - rights);
  std::uint32_t bits = 0;
  for (std::size_t i = 0; i < rights; ++i)
    if (text[letters.size() + i] != '-') bits |= 0400U >> i;
  // Drop setuid and setgid from files. On a directory, setgid only makes new files inherit the group.
  if (letters.starts_with('d') && letters.contains('g')) bits |= setgid;
  return bits | (letters.contains('t') ? sticky : 0);
}

bool is_one_component(std::string_view name) {
  return !name.empty() && name != "." && name != ".." && !name.contains('/') && !name.contains('\0');
}

}  // namespace

std::expected<std::vector<RemoteFile>, std::string> parse_remote_files(std::string_view body) {
  const auto listed = remote_json(body);
  if (!listed || !listed->is_array()) return std::unexpected("the response is not a list of files");
  std::vector<RemoteFile> files;
  for (const boost::json::value& file : listed->get_array()) {
    const std::string mode = describe::LooseJson(file, "FileMode").text();
    files.push_back({.kind = kind_of_mode(mode),
                     .name = remote_path(file, "Name"),
                     .mode = bits_of_mode(mode),
                     .size = remote_number(file, "Size"),
                     .uid = static_cast<std::uint32_t>(remote_number(file, "UID")),
                     .gid = static_cast<std::uint32_t>(remote_number(file, "GID")),
                     .link = remote_path(file, "LinkTarget")});
    if (!is_one_component(files.back().name))
      return std::unexpected("the directory listing contains an invalid file name");
  }
  return files;
}

std::optional<RemoteAllocation> parse_remote_allocation(std::string_view body) {
  const auto alloc = remote_json(body);
  if (!alloc) return std::nullopt;
  return RemoteAllocation{describe::LooseJson(*alloc, "ClientStatus").text(),
                          describe::LooseJson(*alloc, "NodeID").text()};
}

std::optional<std::string> parse_remote_node_status(std::string_view body) {
  const auto node = remote_json(body);
  if (!node) return std::nullopt;
  return describe::LooseJson(*node, "Status").text();
}

}  // namespace core::client
