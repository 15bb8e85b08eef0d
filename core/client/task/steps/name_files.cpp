#include "core/client/task/steps/name_files.hpp"

#include <algorithm>
#include <optional>

#include <fmt/format.h>

#include "core/client/task/task_event.hpp"

namespace core::client {
namespace {

constexpr Duration lookup_timeout = 10s;
constexpr std::uint64_t longest_file = 64 * 1024;

std::vector<std::string> words_of(std::string_view line) {
  std::vector<std::string> out;
  while (!line.empty()) {
    const std::size_t end = std::min(line.find_first_of(" \t\r"), line.size());
    if (end > 0) out.emplace_back(line.substr(0, end));
    line.remove_prefix(std::min(end + 1, line.size()));
  }
  return out;
}

// What the job does not say is as on the host.
model::DnsConfig merged(model::DnsConfig wanted, std::string_view host) {
  model::DnsConfig there;
  while (!host.empty()) {
    const std::size_t end = std::min(host.find('\n'), host.size());
    std::vector<std::string> words = words_of(host.substr(0, end));
    host.remove_prefix(std::min(end + 1, host.size()));
    if (words.size() < 2) continue;
    const std::string key = words.front();
    words.erase(words.begin());
    if (key == "nameserver") there.servers.push_back(words.front());
    if (key == "search") there.searches = words;  // the last line counts
    if (key == "options") there.options = words;
  }
  if (wanted.servers.empty()) wanted.servers = std::move(there.servers);
  if (wanted.searches.empty()) wanted.searches = std::move(there.searches);
  if (wanted.options.empty()) wanted.options = std::move(there.options);
  return wanted;
}

// A word of a line in `hosts` or `resolv.conf`. These formats have no escapes, so what would end the line becomes a
// blank.
std::string one_line(std::string text) {
  std::ranges::replace_if(text, [](char c) { return c == '\n' || c == '\r' || c == '\0'; }, ' ');
  return text;
}

std::string resolv_conf(const model::DnsConfig& dns) {
  std::string out;
  if (!dns.searches.empty()) out += fmt::format("search {}\n", fmt::join(dns.searches, " "));
  for (const std::string& server : dns.servers) out += fmt::format("nameserver {}\n", server);
  if (!dns.options.empty()) out += fmt::format("options {}\n", fmt::join(dns.options, " "));
  return out;
}

std::string hosts(const std::string& address, const std::string& name) {
  return fmt::format(
      "127.0.0.1 localhost\n::1 localhost ip6-localhost ip6-loopback\nfe00::0 ip6-localnet\nff00::0 ip6-mcastprefix\n"
      "ff02::1 ip6-allnodes\nff02::2 ip6-allrouters\n{} {}\n",
      address, name);
}

class NameFiles final : public Step {
 public:
  void begin(StepTurn& turn) override {
    calls_.cancel_all();
    const model::NetworkResource& network = turn.place.group.networks.front();
    const auto& status = turn.place.alloc.network_status;
    if (turn.place.files != drivers::Files::root) {
      turn.news.emplace_back(StepDone{});
      return;
    }
    if (status && !status->address.empty()) {
      std::string name = turn.prepared.env.interpolate(network.hostname);
      if (name.empty()) name = turn.prepared.env.interpolate(std::string_view("${attr.unique.hostname}"));
      write(turn, "hosts", hosts(status->address, one_line(name)));
    }
    if (std::optional<model::DnsConfig> dns = network.dns ? network.dns : status ? status->dns : std::nullopt) {
      for (auto* const list : {&dns->servers, &dns->searches, &dns->options})
        for (std::string& word : *list) word = one_line(turn.prepared.env.interpolate(word));
      calls_.send<world::ProgramRan>(
          turn,
          world::RunProgram{
              .argv = {"cat", "/etc/resolv.conf"}, .timeout = lookup_timeout, .output_limit = longest_file},
          "the host's resolv.conf", [this, dns](StepTurn& next, const world::ProgramRan& ran) {
            write(next, "resolv.conf", resolv_conf(merged(*dns, ran.output)));
          });
    }
    end_if_done(turn);
  }

  void stop(StepTurn&) override { calls_.cancel_all(); }

 private:
  void write(StepTurn& turn, const std::string& name, std::string bytes) {
    const std::string path = fmt::format("{}/{}", turn.place.task.name, name);
    calls_.send<world::TaskFileWritten>(
        turn, world::WriteTaskFile{.key = turn.key(), .path = path, .bytes = std::move(bytes)},
        "the disk to write " + path, [this](StepTurn& next, const world::TaskFileWritten& written) {
          if (written.error.empty()) return end_if_done(next);
          calls_.cancel_all();
          next.news.emplace_back(StepFailed{task_event::setup_failure(written.error, false), true});
        });
    turn.prepared.mounts.push_back({.source = fmt::format("{}/{}/{}", turn.place.alloc_dir, turn.place.alloc.id, path),
                                    .target = "/etc/" + name,
                                    .read_only = true,
                                    .propagation = "private"});
  }
  void end_if_done(StepTurn& turn) const {
    if (!calls_.has_open()) turn.news.emplace_back(StepDone{});
  }

  StepCalls calls_;
};

}  // namespace

bool wants_name_files(const model::TaskGroup& group, const model::Task&) {
  return !group.networks.empty() && (group.networks.front().dns ||
                                     (!group.networks.front().mode.empty() && group.networks.front().mode != "host"));
}

std::unique_ptr<Step> make_name_files_step(const StoredStep&) { return std::make_unique<NameFiles>(); }

}  // namespace core::client
