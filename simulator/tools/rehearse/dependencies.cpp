#include "simulator/tools/rehearse/dependencies.hpp"

#include <algorithm>

#include <re2/re2.h>
#include <boost/json/serialize.hpp>

#include "core/base/glob.hpp"
#include "core/model/connect.hpp"

namespace simulator::rehearse {
namespace {

namespace model = core::model;
using SharedEnvironment = std::map<std::string, std::string>;

// Replaces each "${NAME}" with its value, or with "*" if that is unknown.
std::string pattern_of(std::string_view text, const SharedEnvironment& environment) {
  std::string out;
  for (std::size_t open = text.find("${"); open != std::string_view::npos; open = text.find("${")) {
    const std::size_t close = std::min(text.find('}', open), text.size() - 1);
    const auto value = environment.find(std::string(text.substr(open + 2, close - open - 2)));
    out.append(text.substr(0, open)).append(value == environment.end() ? "*" : value->second);
    text.remove_prefix(close + 1);
  }
  return out.append(text);
}

// Finds names such as "db.service.consul" and "db.service.shop.nomad".
void add_dns_names(Dependencies::Dependent& into, const std::string& text, const std::string& own_namespace) {
  static const re2::RE2 dns_name(R"(([a-zA-Z0-9-]+)\.service\.(?:([a-zA-Z0-9-]+)\.)?(consul|nomad)\b)");
  re2::StringPiece rest(text);
  for (std::string name, place, domain; re2::RE2::FindAndConsume(&rest, dns_name, &name, &place, &domain);)
    into.needs.insert({place.empty() ? own_namespace : place, {.in_consul = domain == "consul", .name = name}});
}

void add_upstreams(Dependencies::Dependent& into, const model::Service& service) {
  const auto connect = model::connect_of(service);
  if (!connect) return;
  const auto add = [&](const std::string& name) { into.needs.insert({"", {.in_consul = true, .name = name}}); };
  if (connect->sidecar_service && connect->sidecar_service->proxy)
    for (const model::ConnectUpstream& upstream : connect->sidecar_service->proxy->upstreams)
      add(upstream.destination_name);
  if (connect->gateway && connect->gateway->ingress)
    for (const model::ConnectListener& listener : connect->gateway->ingress->listeners)
      for (const model::ConnectIngressService& one : listener.services) add(one.name);
}

// Programs reload on these signals. Any other one may end the task, which its restart policy then starts again.
bool may_end_task(const model::Template& one) {
  return one.change_mode == "signal" && !one.once && one.change_signal != "SIGHUP" && one.change_signal != "SIGUSR1" &&
         one.change_signal != "SIGUSR2";
}

void add_template_needs(Dependencies::Dependent& into, const model::Template& written, const TemplateReads& reads,
                        const std::string& own_namespace) {
  add_dns_names(into, written.embedded_tmpl, own_namespace);
  const bool restarts = restarts_task(written) || may_end_task(written);
  const auto kind = restarts ? Dependencies::Kind::restarts : Dependencies::Kind::uses;
  for (const ServiceQuery& service : reads.services) into.needs.insert({own_namespace, service, kind});
  into.may_fail_without_service |= reads.may_fail_on_empty_list && !reads.services.empty();
  if (!restarts) return;
  const bool reads_variables = !reads.variables.empty() || !reads.variable_prefixes.empty();
  into.restarts_for_variables |= reads_variables;
  into.restarts_for_unknown_services |= reads.has_unknown_services;
  into.restarts_for_unknown_variables |= reads.has_unknown_variables || (reads_variables && may_end_task(written));
  into.restarts_at_once |= written.max_parallel == 0 && (reads_variables || !reads.services.empty());
  into.has_unplayed_restarts |= may_end_task(written) || std::ranges::any_of(reads.services, &ServiceQuery::in_consul);
}

// Parses "PATH[@NAMESPACE[.REGION]]". Returns nullopt if it names a region, which may be another one.
std::optional<std::pair<std::string, std::string>> variable_named(const std::string& text,
                                                                  const std::string& own_namespace) {
  static const re2::RE2 form(R"(\s*/*([^@]*?)/*(?:@([\w-]+))?\s*)");
  std::string path;
  std::string name_space;
  if (!re2::RE2::FullMatch(text, form, &path, &name_space) || path.empty()) return std::nullopt;
  return std::pair(name_space.empty() ? own_namespace : name_space, path);
}

}  // namespace

SharedEnvironment shared_environment(const model::Job& job, const model::TaskGroup& group, const model::Task* task) {
  SharedEnvironment out{{"NOMAD_JOB_ID", job.id},
                        {"NOMAD_JOB_NAME", job.name},
                        {"NOMAD_GROUP_NAME", group.name},
                        {"NOMAD_NAMESPACE", job.namespace_},
                        {"NOMAD_REGION", job.region}};
  const auto add = [&](const std::string& prefix, const SharedEnvironment& values) {
    for (const auto& [name, value] : values) out[prefix + name] = value;
  };
  add("NOMAD_META_", job.meta);
  add("NOMAD_META_", group.meta);
  if (task != nullptr) {
    out["NOMAD_TASK_NAME"] = task->name;
    add("NOMAD_META_", task->meta);
    add("", task->env);
  }
  std::erase_if(out, [](const auto& variable) { return variable.second.contains("${"); });
  return out;
}

// Consul's catalog is the same for all of Nomad's namespaces.
bool Dependencies::Offer::meets(const Need& need) const {
  const auto is_wanted = [&](const std::string& tag) { return core::base::matches_glob(tag, need.service.tag); };
  return in_consul == need.service.in_consul && (in_consul || namespace_ == need.namespace_) &&
         core::base::matches_glob(name, need.service.name) &&
         (need.service.tag.empty() || std::ranges::any_of(tags, is_wanted));
}

Dependencies::Offer Dependencies::offer_of(const model::Job& job, const model::TaskGroup& group,
                                           const model::Task* task, const model::Service& service) {
  const SharedEnvironment environment = shared_environment(job, group, task);
  Offer out{job.namespace_, service.provider != "nomad", pattern_of(service.name, environment), {}};
  for (const auto* const tags : {&service.tags, &service.canary_tags})
    for (const std::string& tag : *tags) out.tags.push_back(pattern_of(tag, environment));
  if (service.enable_tag_override) out.tags = {"*"};
  return out;
}

void Dependencies::add(const model::Job& job) {
  for (const model::TaskGroup& group : job.task_groups) {
    const GroupKey key{job.namespace_, job.id, group.name};
    Dependent& dependent = dependents_[key];
    for (const model::Service& service : group.services) {
      offers_[key].insert(offer_of(job, group, nullptr, service));
      add_upstreams(dependent, service);
    }
    for (const model::Task& task : group.tasks) {
      for (const model::Service& service : task.services) offers_[key].insert(offer_of(job, group, &task, service));
      for (const auto& [name, value] : task.env) add_dns_names(dependent, value, job.namespace_);
      add_dns_names(dependent, boost::json::serialize(task.config), job.namespace_);
      if (!task.secrets.empty()) awaited_[key];
      for (const model::Template& one : task.templates) {
        const TemplateReads reads = reads_of(one, shared_environment(job, group, &task));
        add_template_needs(dependent, one, reads, job.namespace_);
        if (reads.reads_stored_values) awaited_[key];
        for (const std::string& text : reads.awaited_variables)
          if (const auto variable = variable_named(text, job.namespace_)) awaited_[key].insert(*variable);
      }
    }
    for (const Need& need : dependent.needs)
      if (need.kind == Kind::restarts) watched_.insert(need);
    if (dependent.needs.empty() && !dependent.restarts_for_variables && !dependent.restarts_for_unknown_services &&
        !dependent.restarts_for_unknown_variables)
      dependents_.erase(key);
  }
}

std::optional<Dependencies::Kind> Dependencies::between(const GroupKey& dependent, const GroupKey& provider) const {
  const auto needs = dependents_.find(dependent);
  const auto offers = offers_.find(provider);
  std::optional<Kind> out;
  if (needs == dependents_.end() || offers == offers_.end()) return out;
  for (const Need& need : needs->second.needs)
    if (std::ranges::any_of(offers->second, [&](const Offer& offer) { return offer.meets(need); }))
      out = std::max(out.value_or(need.kind), need.kind);
  return out;
}

std::set<ServiceQuery> Dependencies::watchers_of(const Offer& offer) const {
  std::set<ServiceQuery> out;
  for (const Need& need : watched_)
    if (offer.meets(need)) out.insert(need.service);
  return out;
}

}  // namespace simulator::rehearse
