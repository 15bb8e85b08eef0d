#include "core/api/overview/ingress_problems.hpp"

#include <algorithm>
#include <optional>

#include <fmt/format.h>

#include "core/base/utf8.hpp"
#include "core/describe/text.hpp"
#include "core/server/leader/ingress/host_names.hpp"
#include "core/server/leader/ingress/records.hpp"

namespace core::api {
namespace {

namespace ingress = server::ingress;

constexpr Duration time_to_serve_host = 2min;
constexpr std::size_t max_host_problems = 10;  // of one job
constexpr std::int64_t exit_code_of_missing_program = 127;

/// Judges one host name of one job.
class HostJudge {
 public:
  HostJudge(const Call& call, const model::Job& job, const ingress::DeclaredHost& host)
      : call_(call), job_(job), host_(host), route_(read("hosts")) {}

  std::optional<Problem> refusal() const {
    if (!host_.defect.empty())
      return problem("host-invalid",
                     fmt::format(R"(Service "{}" cannot have the host name "{}": {}.)", host_.service,
                                 base::valid_utf8(host_.name.substr(0, 100)), host_.defect),
                     "Correct the job, and run it again.");
    if (const std::string owner = route_.text("namespace"); route_ && owner != job_.namespace_)
      return problem("host-taken",
                     fmt::format("{} belongs to {}, so this job gets no requests for it.", host_.name,
                                 call_.may("read-job", owner) ? "the namespace \"" + owner + '"' : "another namespace"),
                     fmt::format("To move it, remove its tag there, and run {}.", purge("hosts")));
    if (const auto proxy = call_.state().job(ingress::own_namespace, ingress::own_job);
        proxy == nullptr || proxy->stop || !ingress::is_configured(call_.state()))
      return problem("ingress-disabled", fmt::format("No proxy serves {}.", host_.name),
                     "Run `nomad ingress enable -email ADDRESS`.");
    if (!route_ && is_full())
      return problem(
          "host-invalid",
          fmt::format("{} is not routed, because the cluster has {} host names.", host_.name, ingress::max_hosts),
          "`nomad ingress status` shows which are unused. Purge their variables below hosts/.");
    return std::nullopt;
  }

  std::optional<Problem> of_certificate() const {
    const ingress::Record held = read("certificates");
    const ingress::Record order = read("orders");
    const WallTime now = call_.now.wall;
    const WallTime end = held.time("expires");
    const WallTime due = held ? held.time("renews") : route_ ? route_.row->create_time : now;
    const std::string error = order.text("error");
    if (error.empty() && now < due + time_to_serve_host) return std::nullopt;
    const std::string fact = held ? fmt::format("The certificate of {} {} at {}, and is not renewed", host_.name,
                                                end <= now ? "expired" : "expires", describe::wall_time_text(end))
                                  : host_.name + " has no certificate";
    Problem out =
        error.empty()
            ? problem("host-certificate", fact + ": it waits for other orders, or for a running proxy.",
                      "See `nomad ingress status`.")
            : problem("host-certificate", fmt::format("{}: {}", fact, error),
                      fmt::format("The name must resolve to the machines' public addresses, and the CA must reach "
                                  "port 80 there. The next attempt is at {}. For one now, run {}.",
                                  describe::wall_time_text(ingress::retry_time(order)), purge("orders")));
    out.is_critical = !held || end - now < (end - due) / 3;
    return out;
  }

  std::optional<Problem> of_instances() const {
    if (!route_ || !route_.text("servers").empty() || call_.now.wall < route_.row->modify_time + time_to_serve_host)
      return std::nullopt;
    return problem("host-unserved", fmt::format("{} answers 503, because no instance serves it.", host_.name),
                   "Check the group's count and the service's checks. Its port must not be on a loopback address.");
  }

 private:
  // A variable that cannot be decrypted has the problem `keys-locked`.
  ingress::Record read(const char* folder) const {
    spend_on_row(call_.budget);
    return ingress::read_record(call_.state(), ingress::path_of(folder, host_.name)).value_or(ingress::Record{});
  }
  std::string purge(const char* folder) const {
    return fmt::format("`nomad var purge -namespace {} {}`", ingress::own_namespace,
                       ingress::path_of(folder, host_.name));
  }
  bool is_full() const {
    std::size_t count = 0;
    call_.state().rows<state::Variables>(state::pair_key(ingress::own_namespace, "hosts/"), [&](const auto&) {
      return ++count < ingress::max_hosts && call_.budget.spend(1);
    });
    return count >= ingress::max_hosts;
  }
  Problem problem(model::ProblemKind kind, std::string cause, std::string advice) const {
    Problem out = job_problem(job_, kind, std::move(cause), job_.submit_time);
    out.root_key += '\n' + host_.name;
    out.facts.advice = std::move(advice);
    out.facts.service = host_.service;
    return out;
  }

  const Call& call_;
  const model::Job& job_;
  const ingress::DeclaredHost& host_;
  ingress::Record route_;
};

// The job's scripts look for their programs first.
void name_missing_package(Problem& problem) {
  if (problem.facts.exit_code != exit_code_of_missing_program || !problem.is_critical) return;
  constexpr model::ProblemKind kind("ingress-package");
  problem.kind = kind->name();
  problem.title = kind->title;
  problem.cause =
      fmt::format(R"(Node "{}" lacks {}.)", problem.node_name, problem.task == "lego" ? "lego or curl" : "haproxy");
  problem.facts.advice = "Run `apt install haproxy lego curl` on every client. The tasks then start by themselves.";
}

}  // namespace

void add_ingress_problems(const Call& call, const model::Job& job, JobHealth& health) {
  if (job.namespace_ == ingress::own_namespace && job.id == ingress::own_job)
    std::ranges::for_each(health.problems, name_missing_package);
  if (!job.parent_id.empty() || (job.runs_to_completion() && job.status == model::JobStatus::dead)) return;
  const bool is_healthy = health.health == "healthy";
  const std::size_t limit = health.problems.size() + max_host_problems;
  for (const ingress::DeclaredHost& host : ingress::declared_hosts(job)) {
    if (health.problems.size() == limit || call.budget.is_used_up()) break;
    const HostJudge judge(call, job, host);
    auto problem = judge.refusal();
    if (!problem && job.status != model::JobStatus::dead) problem = judge.of_certificate();
    if (!problem && is_healthy) problem = judge.of_instances();
    if (!problem) continue;
    if (is_healthy && problem->is_critical) health.label = health.health = "degraded";
    add_problem(health.problems, std::move(*problem));
  }
}

void warn_of_hosts(const Call& call, const model::Job& job, std::vector<std::string>& warnings) {
  const std::size_t limit = warnings.size() + max_host_problems;
  for (const ingress::DeclaredHost& host : ingress::declared_hosts(job)) {
    if (job.stop || warnings.size() == limit || call.budget.is_used_up()) break;
    if (const auto problem = HostJudge(call, job, host).refusal())
      warnings.push_back(problem->cause + ' ' + problem->facts.advice);
  }
}

}  // namespace core::api
