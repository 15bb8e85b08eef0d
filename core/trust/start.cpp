#include "core/trust/start.hpp"

#include <fmt/format.h>
#include <algorithm>
#include <array>
#include <boost/json/parse.hpp>
#include <boost/json/serialize.hpp>
#include "core/describe/json.hpp"
#include "core/trust/generation.hpp"

namespace core::trust {
namespace {

std::string in_folder(const char* file) { return fmt::format("{}/{}", folder, file); }
std::string superseded_path() { return fmt::format("server/{}", superseded_file); }
// Written by server::CommitWitness. With one of the other two files, an operator has accepted the copy.
constexpr std::array older_copy_paths{"server/raft/older-copy", "server/raft/peers.json", "server/raft/recovery.json"};

std::optional<std::string> file_of(const MachineFacts& facts, const std::string& path) {
  const auto found = facts.files.find(path);
  return found != facts.files.end() ? std::optional(found->second) : std::nullopt;
}

// A crash can leave a marker file empty.
std::string reason_in(const std::string& marker, const char* otherwise) {
  const std::string text = marker.substr(0, marker.find_last_not_of('\n') + 1);
  return text.empty() ? otherwise : text;
}

std::optional<MachineRecord> stored_record(const MachineFacts& facts) {
  boost::system::error_code error;
  const auto json = boost::json::parse(file_of(facts, in_folder(machine_file)).value_or(""), error);
  auto record = describe::from_json<MachineRecord>(json);
  return error || !record ? std::nullopt : std::optional(std::move(*record));
}

// Releases before 0.6.0 wrote no record. An address on one of the machine's networks was its own, and not a NAT's.
MachineRecord assumed_record(const Address& configured, const MachineFacts& facts) {
  MachineRecord out{.configured_ip = configured.is_set() ? configured.ip_text() : ""};
  for (const HostAddress& one : facts.addresses)
    if (one.subnet.contains(configured)) out.address = base::Subnet{{configured.ip, 0}, one.subnet.prefix}.text();
  return out;
}

world::FileContents record_file(const MachineRecord& record) {
  return {machine_file, boost::json::serialize(describe::to_json(record))};
}

const HostAddress* holder_of(const std::vector<HostAddress>& addresses, const Address& wanted) {
  const auto found =
      std::ranges::find_if(addresses, [&](const auto& one) { return one.subnet.address.ip == wanted.ip; });
  return found != addresses.end() ? &*found : nullptr;
}

// Clouds and tunnels give an address without a network, which then is the interface.
bool is_on_network(const HostAddress& one, const base::Subnet& last, const std::string& interface) {
  if (last.prefix < 8 * last.address.ip.size()) return last.contains(one.subnet.address);
  return one.interface == interface && one.subnet.prefix == last.prefix &&
         one.subnet.address.ip.size() == last.address.ip.size();
}

// Returns the record with the address to use. That stays the last one unless exactly one other can take its place.
MachineRecord followed(MachineRecord record, const std::vector<HostAddress>& addresses) {
  const auto last = base::Subnet::parse(record.address);
  const Address configured = Address::parse(record.configured_ip, 0).value_or(Address{});
  const HostAddress* chosen = holder_of(addresses, configured);
  if (chosen == nullptr && last) chosen = holder_of(addresses, last->address);
  if (chosen == nullptr && last) {
    const auto fits = [&](const HostAddress& one) { return is_on_network(one, *last, record.interface); };
    if (std::ranges::count_if(addresses, fits) == 1) chosen = &*std::ranges::find_if(addresses, fits);
  }
  if (chosen == nullptr) return record;
  record.address = chosen->subnet.text();
  record.interface = chosen->interface;
  return record;
}

Address ip_of(const MachineRecord& record) {
  const auto subnet = base::Subnet::parse(record.address);
  return subnet ? subnet->address : Address::parse(record.configured_ip, 0).value_or(Address{});
}

// An edit of the configuration overrides an address that was learned.
MachineRecord with_configured(MachineRecord record, const Address& configured) {
  const std::string text = configured.is_set() ? configured.ip_text() : "";
  if (std::exchange(record.configured_ip, text) == text) return record;
  const auto last = base::Subnet::parse(record.address);
  record.address = last && last->contains(configured) ? base::Subnet{{configured.ip, 0}, last->prefix}.text() : "";
  return record;
}

// Returns why the disk is a copy, or "".
std::string evidence_of_original(const Start& start, std::uint16_t http_port, const MachineFacts& facts) {
  const Address last{start.last_ip.ip, http_port};
  if (!(start.has_moved() || start.lacks_ip) || holder_of(facts.addresses, last) != nullptr || !facts.key_at) return "";
  return facts.key_at(last) == start.credentials.key_id ? "the original is running at " + last.ip_text() : "";
}

}  // namespace

std::vector<std::string> start_files() {
  return {in_folder(credentials_file), in_folder(gossip_key_file), in_folder(machine_file), in_folder(copy_file),
          superseded_path(),           older_copy_paths[0],        older_copy_paths[1],     older_copy_paths[2]};
}

std::string copy_refusal(const std::string& name, const std::string& evidence) {
  return fmt::format(
      "this disk is a copy of the cluster member \"{0}\": {1}. To make this machine a new member, run `nomad cluster "
      "join -name NEW`. If it replaces {0}, which will never run again, run `nomad cluster move`",
      name, evidence);
}

std::expected<Start, std::string> decide_start(const Address& configured, const MachineFacts& facts) {
  const auto text = file_of(facts, in_folder(credentials_file));
  auto credentials = parse_credentials(text.value_or(""));
  if (!credentials) return std::unexpected(in_folder(credentials_file) + (text ? " is damaged" : " is missing"));
  Start out;
  out.credentials = std::move(*credentials);
  if (const auto why = file_of(facts, superseded_path()); why && out.credentials.server)
    out.superseded = reason_in(*why, "it has met a newer or a rival generation of the cluster");
  const auto exists = [&](const char* path) { return facts.files.contains(path); };
  if (out.superseded.empty() && exists(older_copy_paths[0]) && std::ranges::count_if(older_copy_paths, exists) == 1)
    out.superseded = "its data is an older copy, which does not match the leader's log";
  out.runs_server = out.credentials.server && out.superseded.empty();

  const auto found = stored_record(facts);
  const MachineRecord stored = found.value_or(assumed_record(configured, facts));
  out.record = followed(with_configured(stored, configured), facts.addresses);
  if (!facts.machine_id.empty()) out.record.machine_id = facts.machine_id;
  out.ip = ip_of(out.record);
  out.lacks_ip = !out.record.address.empty() && holder_of(facts.addresses, out.ip) == nullptr;
  out.last_ip = ip_of(stored);

  std::string evidence;
  if (const auto marker = file_of(facts, in_folder(copy_file))) {
    evidence = reason_in(*marker, "the original was running");
  } else if (!stored.machine_id.empty() && stored.machine_id != out.record.machine_id) {
    evidence = "it was set up on a machine with another ID (/etc/machine-id)";
  } else {
    evidence = evidence_of_original(out, configured.port, facts);
    // Otherwise the copy would take the original's place while that is restarted.
    if (!evidence.empty()) out.writes.push_back({copy_file, evidence + '\n'});
  }
  if (!evidence.empty()) {
    out.refusal = copy_refusal(out.credentials.name, evidence);
    return out;
  }
  if (out.has_moved())
    out.notice =
        fmt::format("This machine's address has changed from {} to {}", out.last_ip.ip_text(), out.ip.ip_text());
  if (!found && out.record.address.empty() && out.ip.is_set() && !out.ip.is_loopback())
    out.notice = fmt::format(
        "No interface has the advertised address {}, as behind NAT. If this machine has moved instead, run `nomad "
        "cluster move -advertise IP`",
        out.ip.ip_text());
  if (auto file = record_file(out.record); file.bytes != file_of(facts, in_folder(machine_file)))
    out.writes.push_back(std::move(file));
  return out;
}

Address address_now(const Start& start, const std::vector<HostAddress>& addresses) {
  // An agent keeps an address that still works.
  if (holder_of(addresses, start.ip) != nullptr) return start.ip;
  return ip_of(followed(start.record, addresses));
}

world::FileContents machine_file_for(const Address& configured, const MachineFacts& facts) {
  return record_file(followed(with_configured({facts.machine_id}, configured), facts.addresses));
}

}  // namespace core::trust
