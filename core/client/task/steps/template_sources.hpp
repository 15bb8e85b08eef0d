// Where a task's templates read from: one class, and one row in client.cpp, for each source.
#pragma once

#include <expected>
#include <functional>
#include <memory>
#include <span>
#include <string>

#include <boost/json/object.hpp>
#include <boost/json/value.hpp>

#include "core/base/retry.hpp"
#include "core/client/task/steps/step.hpp"
#include "core/template/source.hpp"

namespace core::client {

/// One source, for one task. A query is watched from open() until close().
class TemplateSource {
 public:
  /// It never changes: another answer is another object. Null: there is none yet.
  using Answer = std::shared_ptr<const boost::json::value>;
  /// For a source with calls of its own: a query may have another answer now.
  using Changed = std::function<void(StepTurn&)>;

  struct Query {
    /// Dependencies with the same ID share one watch.
    std::string id;
    /// It runs off the event loop, so it owns all that it uses.
    std::function<templates::Value(const boost::json::value&)> value_of;
    /// JSON's null counts as no answer: templates wait for the first value, and keep the last one after it is deleted.
    bool waits_for_value = false;
    /// Whether two answers differ only in what templates cannot see. May be null.
    bool (*is_same)(const boost::json::value&, const boost::json::value&) = nullptr;
    /// Adds what is secret in an answer. May be null.
    void (*add_secrets)(const boost::json::value&, SecretFilter&) = nullptr;
  };

  virtual ~TemplateSource() = default;
  virtual bool serves(const StepTurn& turn, const templates::Dependency& wanted) const = 0;
  /// An error fails the template. The same ID may be opened many times before it is closed once.
  virtual std::expected<Query, std::string> open(StepTurn& turn, const templates::Dependency& wanted) = 0;
  /// Of an open query.
  virtual Answer answer(StepTurn& turn, const std::string& id) = 0;
  virtual base::Failures failures(const StepTurn& /*turn*/, const std::string& /*id*/) const { return {}; }
  virtual void close(StepTurn& turn, const std::string& id) = 0;
  /// Sends the requests that are due. It is called after answer(), at the deadline, and when credentials have changed.
  virtual void ask(StepTurn& /*turn*/) {}
  virtual Instant deadline() const { return Instant::never(); }

  /// Adds the answers that the source would not give a second time, under a name of its own.
  virtual void save(boost::json::object& /*to*/) const {}
  /// Before the first open(): what save() has added in an earlier life of the agent.
  virtual void restore(Now /*now*/, const boost::json::object& /*from*/) {}
  /// All templates have been rendered, so what has not been opened since restore() is not needed.
  virtual void forget_restored() {}
};

using MakeTemplateSource = std::unique_ptr<TemplateSource> (*)(const TemplateSource::Changed& changed);
std::span<const MakeTemplateSource> template_source_rows();

}  // namespace core::client
