// Tests what an engine does not report as an error: a mount without a source, an image for another processor, the
// image's own health check, and the addresses on which a container listens. The results are findings
// (core/model/task_findings.hpp), and change nothing for the container.
#include <algorithm>
#include <ranges>
#include <utility>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "core/base/text.hpp"
#include "core/base/utf8.hpp"
#include "core/drivers/engine/containers.hpp"
#include "core/drivers/engine/sockets.hpp"
#include "core/model/event_details.hpp"

namespace core::drivers::engine {
namespace {

namespace detail = model::event_detail;

constexpr Duration health_interval = 30s;  // Docker's default for the check itself
constexpr Duration first_health_interval = 5s;
constexpr std::size_t max_health_output = 200;
constexpr std::size_t max_addresses_shown = 8;
constexpr std::string_view docker_resolver = "127.0.0.11";  // it listens inside containers of a named network

// The host's paths and process IDs mean nothing to an engine on another machine.
bool is_local(const Api& api) { return api.endpoint().starts_with("unix://"); }

std::string last_health_output(const boost::json::value& container) {
  const boost::json::value* const log = value_at(container, "/State/Health/Log");
  if (log == nullptr || !log->is_array() || log->get_array().empty()) return "";
  const boost::json::value& last = log->get_array().back();
  std::string output = base::valid_utf8(text_at(last, "/Output").substr(0, max_health_output));
  std::ranges::replace_if(output, [](unsigned char one) { return one < ' '; }, ' ');
  const std::string_view shown = base::trimmed(output, " ");
  return fmt::format(" with exit code {}{}{}", number_at(last, "/ExitCode"), shown.empty() ? "" : ": ", shown);
}

// True if a connection to the port ends in this container's network, and that is not the host's.
bool receives(const boost::json::value& container, std::int32_t port) {
  const std::string mode = text_at(container, "/HostConfig/NetworkMode");
  if (mode.starts_with("container:") || mode.starts_with("ns:")) return true;
  return mode != "host" && value_at(container, fmt::format("/HostConfig/PortBindings/{}~1tcp", port)) != nullptr;
}

Said port_finding(const world::TaskKey& key, std::int32_t port, std::set<Address> addresses) {
  std::erase_if(addresses, [](const Address& one) { return one.ip_text() == docker_resolver; });
  if (std::ranges::any_of(addresses, [&](const Address& one) { return one.port == port && !one.is_loopback(); }))
    return {key, fmt::format("The container listens on port {}", port), {{detail::closed_port, ""}}};
  Said out{key, "", {{detail::closed_port, std::to_string(port)}}};
  if (std::ranges::count(addresses, port, &Address::port) > 0) {
    std::erase_if(addresses, [&](const Address& one) { return one.port != port; });
    out.details[detail::loopback_only] = "true";
  }
  Words texts;
  for (const Address& one : addresses | std::views::take(max_addresses_shown)) texts.push_back(one.text());
  const std::string all = fmt::format("{}", fmt::join(texts, ", "));
  if (!all.empty()) out.details[detail::listening] = all;
  out.message =
      fmt::format("A check cannot reach port {}. The container listens on {}", port, all.empty() ? "no TCP port" : all);
  return out;
}

}  // namespace

void Containers::test_source(Turn& turn, Life& life) {
  std::vector<CreatedSource>& sources = life.plan.creation.sources;
  if (!is_local(api_)) {
    sources.clear();
    return prepare(turn, life);
  }
  programs_.run(
      turn, {"test", "-e", sources.back().path}, "",
      [this, key = life.plan.key, number = life.number](Turn& now, const world::ProgramRan& ran) {
        Life* const found = find(key);
        if (found == nullptr || found->number != number) return;
        std::vector<CreatedSource>& left = found->plan.creation.sources;
        std::optional<CreatedSource>& missing = found->missing_source;
        // One source is reported: the first that stays empty, or else the first.
        if (ran.error.empty() && ran.exit_code == 1 && (!missing || !missing->stays_empty || left.back().stays_empty))
          missing = std::move(left.back());
        left.pop_back();
        prepare(now, *found);
      });
}

// Call this only once the host has accepted the paths. A task could otherwise use a symlink to learn which files the
// host has.
void Containers::tell_missing_source(Turn& turn, Life& life) {
  const std::optional<CreatedSource> source = std::exchange(life.missing_source, std::nullopt);
  if (!source) return;
  Said said{life.plan.key,
            fmt::format(R"(The source "{}" of a mount does not exist, so an empty directory is mounted at "{}")",
                        source->written, source->target),
            {{detail::missing_mount, source->written}}};
  if (source->stays_empty) said.details[detail::stays_empty] = "true";
  turn.out.news.emplace_back(std::move(said));
}

// The host may emulate the image's processor, so this is no reason to refuse the task.
void Containers::tell_foreign_image(Turn& turn, const Life& life) const {
  const std::string& built_for = life.image.architecture;
  const bool is_native = built_for == host_.architecture || (built_for == "386" && host_.architecture == "amd64");
  if (is_native || built_for.empty() || host_.architecture.empty() || is_network(life) || !is_local(api_)) return;
  turn.out.news.emplace_back(
      Said{life.plan.key,
           fmt::format("The image was built for {}, but this node is {}", built_for, host_.architecture),
           {{detail::foreign_image, built_for}}});
}

void Containers::read_health(Turn& turn, Life& life) {
  life.health_due = Instant::never();
  if (life.stage == Stage::runs)
    ask_aside(turn, life, api_.request("GET", target(life, "/json")), &Containers::on_health);
}

void Containers::on_health(Turn& turn, Life& life, const Answer& answer) {
  const boost::json::value container = body_of(answer);
  const std::string status = text_at(container, "/State/Health/Status");
  // There is no status if the job has disabled the check.
  if (life.stage != Stage::runs || (succeeded(answer) && (status.empty() || !flag_at(container, "/State/Running"))))
    return;
  const bool is_decided = status == "healthy" || status == "unhealthy";
  // Podman without systemd never runs the check, so its status stays "starting".
  const bool is_prompt = status == "starting" && !api_.is_podman();
  life.health_due = turn.now.instant + (is_prompt ? first_health_interval : health_interval);
  if (!is_decided || std::exchange(life.is_healthy, status == "healthy") == (status == "healthy")) return;
  if (*life.is_healthy)
    turn.out.news.emplace_back(Said{life.plan.key, "The image's health check passes", {{detail::unhealthy_image, ""}}});
  else
    turn.out.news.emplace_back(Said{life.plan.key,
                                    "The image's health check fails" + last_health_output(container),
                                    {{detail::unhealthy_image, text_at(container, "/Config/Image")}}});
}

void Containers::test_port(Turn& turn, const world::TaskKey& key, std::int32_t port) {
  Life* const life = find(key);
  if (life == nullptr || life->stage != Stage::runs || !is_local(api_)) return;
  life->tested_port = port;
  ask_aside(turn, *life, api_.request("GET", target(*life, "/json")), &Containers::on_port_owner);
}

void Containers::on_port_owner(Turn& turn, Life& life, const Answer& answer) {
  const boost::json::value container = body_of(answer);
  const std::int64_t pid = number_at(container, "/State/Pid");
  if (!succeeded(answer) || pid <= 0 || !receives(container, life.tested_port)) return;
  const std::string process = fmt::format("/proc/{}/", pid);
  // The exit code is ignored, because a host without IPv6 lacks the last file.
  programs_.run(turn, {"cat", "--", process + "cgroup", process + "net/tcp", process + "net/tcp6"}, "",
                [this, key = life.plan.key, id = life.id, port = life.tested_port](Turn& now, const auto& ran) {
                  // The control group's name proves that the process is the container's, which it need not be if the
                  // agent has its own PID namespace.
                  if (running(key) != id || !ran.error.empty() || !ran.output.contains(id) ||
                      !ran.output.contains("local_address"))
                    return;
                  now.out.news.emplace_back(port_finding(key, port, listening_addresses(ran.output)));
                });
}

}  // namespace core::drivers::engine
