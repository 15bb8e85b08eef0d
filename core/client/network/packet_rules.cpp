#include "core/client/network/packet_rules.hpp"

#include <algorithm>
#include <array>
#include <set>
#include <vector>

#include <fmt/format.h>

namespace core::client {
namespace {

constexpr Duration listing_timeout = 30s;
constexpr std::uint64_t longest_listing = 64 * 1024 * 1024;
constexpr std::size_t chain_name_length = 28;  // the iptables limit; plugins truncate chain names to it

constexpr std::size_t alloc_id_length = 36;
constexpr std::string_view users_heading = "\nIN USE\n";

struct Rule {
  std::string_view table;
  std::string_view chain;
  std::string_view text;  // the text after "-A "

  std::string_view value(std::string_view option) const {
    const auto at = text.find(option);
    if (at == std::string_view::npos) return {};
    const std::string_view rest = text.substr(at + option.size());
    return rest.substr(0, rest.find(' '));
  }
};

struct Rules {
  std::string_view digest;
  std::vector<Rule> rules;
  std::set<std::string_view> chains;  // chains in the "nat" table
};

Rules read(std::string_view listed) {
  Rules out;
  std::string_view table;
  while (!listed.empty()) {
    const std::size_t end = std::min(listed.find('\n'), listed.size());
    const std::string_view line = listed.substr(0, end);
    listed.remove_prefix(std::min(end + 1, listed.size()));
    if (out.digest.empty()) {
      out.digest = line.substr(0, line.find(' '));
    } else if (line.starts_with('*')) {
      table = line.substr(1);
    } else if (line.starts_with(':') && table == "nat") {
      out.chains.insert(line.substr(1, line.find(' ') - 1));
    } else if (line.starts_with("-A ")) {
      const std::string_view text = line.substr(3);
      out.rules.push_back({table, text.substr(0, text.find(' ')), text});
    }
  }
  return out;
}

}  // namespace

world::RunProgram list_rules(const std::string& network, const std::string& alloc_id) {
  return {.token = {},
          .argv = {"sh", "-c", "printf %s \"$1\" | sha512sum && iptables-save", "sh", network + alloc_id},
          .env = {},
          .input = {},
          .inside = {},
          .timeout = listing_timeout,
          .output_limit = longest_listing};
}

std::string removal_of_rules(std::string_view listed) {
  const Rules all = read(listed);
  const std::string masquerade = ("CNI-" + std::string(all.digest)).substr(0, chain_name_length);
  const std::string mapped_ports = ("CNI-DN-" + std::string(all.digest)).substr(0, chain_name_length);
  const std::array chains{std::string_view(masquerade), std::string_view(mapped_ports)};
  const auto is_own = [&](std::string_view chain) { return std::ranges::find(chains, chain) != chains.end(); };

  // Rules in the filter table identify an allocation only by its IP address. Skip any address that has been reassigned
  // to another allocation.
  std::set<std::string_view> addresses;
  std::set<std::string_view> of_others;
  for (const Rule& rule : all.rules)
    if (rule.chain == "POSTROUTING" && rule.value(" -s ").ends_with("/32"))
      (rule.value(" -j ") == masquerade ? addresses : of_others).insert(rule.value(" -s "));
  for (const std::string_view address : of_others) addresses.erase(address);

  std::string filter;
  std::string nat;
  for (const Rule& rule : all.rules) {
    if (rule.table == "filter" && rule.chain == "CNI-FORWARD" &&
        (addresses.contains(rule.value(" -s ")) || addresses.contains(rule.value(" -d "))))
      filter += fmt::format("-D {}\n", rule.text);
    if (rule.table == "nat" && is_own(rule.value(" -j ")) && !is_own(rule.chain))
      nat += fmt::format("-D {}\n", rule.text);
  }
  for (const char* const verb : {"-F", "-X"})
    for (const std::string_view chain : chains)
      if (all.chains.contains(chain)) nat += fmt::format("{} {}\n", verb, chain);
  // Clean the filter table first, because its rules can be identified only through the nat rules.
  std::string out;
  if (!filter.empty()) out += fmt::format("*filter\n{}COMMIT\n", filter);
  if (!nat.empty()) out += fmt::format("*nat\n{}COMMIT\n", nat);
  return out;
}

// The rules are listed first. A new network gets its namespace and address before its rules, so in this order a network
// that is being created never looks stale.
world::RunProgram list_rules_and_users() {
  constexpr const char* script =
      "iptables-save -t nat && printf %s \"$1\" && { ls /run/netns; "
      "cat /var/run/cni/nomad/* /var/lib/cni/networks/nomad/*; true; }";
  return {.argv = {"sh", "-c", script, "sh", std::string(users_heading)},
          .timeout = listing_timeout,
          .output_limit = longest_listing};
}

std::set<std::string> allocs_with_stale_rules(std::string_view listed) {
  constexpr std::string_view mark = R"(name: \"nomad\" id: \")";
  std::set<std::string> out;
  const std::size_t users = listed.find(users_heading);
  if (users == std::string_view::npos) return out;
  for (std::size_t at = listed.find(mark); at < users; at = listed.find(mark, at + 1)) {
    const std::string_view rest = listed.substr(at + mark.size());
    const std::string_view id = rest.substr(0, rest.find_first_not_of("0123456789abcdef-"));
    if (id.size() == alloc_id_length && !listed.substr(users).contains(id)) out.emplace(id);
  }
  return out;
}

}  // namespace core::client
