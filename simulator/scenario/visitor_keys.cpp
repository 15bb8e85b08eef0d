#include "simulator/scenario/visitor_keys.hpp"

#include <algorithm>
#include <chrono>

#include "simulator/scenario/groups.hpp"
#include "simulator/scenario/rules.hpp"

namespace simulator {
namespace {

void check_visitor(VisitorPlan& plan, const yaml::Value& value, Reading& reading) {
  const std::vector<std::string_view> ways{"dns", "name", "template", "balancer", "api"};
  if (std::ranges::count(ways, plan.via) == 0)
    reading.fail(place_of(value, "via"), '"' + plan.via + '"', one_of(ways), nearest(plan.via, ways));
  if (plan.via == "balancer" && plan.job.empty())
    reading.fail(value.place, "a visitor without a balancer", "\"job:\" with the balancer's job");
  if (plan.via == "api" && !plan.job.empty())
    reading.fail(place_of(value, "job"), "a job for a visitor that asks the API", "\"on:\" with the agents to ask");
  if (plan.every < std::chrono::milliseconds(10) || plan.every > std::chrono::seconds(5))
    reading.fail(place_of(value, "every"), "an interval that is out of range", "10ms to 5s");
}

void check_visitor_expected(VisitorExpected& expected, const yaml::Value& value, Reading& reading) {
  if (!expected.fails_for && !expected.not_after)
    reading.fail(value.place, "a \"visitor\" expectation that expects nothing", "fails_for or not_after");
}

}  // namespace

void describe(Keys<VisitorPlan>& keys) {
  keys.named("a visitor")
      .key("service", &VisitorPlan::service, "a service of the provider nomad; the name may end in \"*\"")
      .required()
      .key("via", &VisitorPlan::via, "how it finds the service: dns (the default), name, template, balancer or api")
      .key("job", &VisitorPlan::job,
           "the job whose tasks make the requests, or are the balancers; may end in \"*\" (default: any job)")
      .key("on", &VisitorPlan::on, "names of the machines whose tasks or agents it uses (default: all)")
      .key("every", &VisitorPlan::every, "time between requests (default: 250ms)")
      .key("from", &VisitorPlan::from, "when it starts to count failed requests (default: at its first success)")
      .place(&VisitorPlan::place)
      .check(check_visitor);
}

void describe(Keys<VisitorExpected>& keys) {
  keys.named("the \"visitor\" expectation")
      .key("visitor", &VisitorExpected::visitor, "the name of a visitor, which must be served at some time")
      .required()
      .key("fails_for", &VisitorExpected::fails_for, "seconds of its failed requests in the whole run, as a range")
      .key("not_after", &VisitorExpected::not_after, "time after which none of its requests may fail")
      .check(check_visitor_expected);
}

}  // namespace simulator
