// Defines the interface of template data sources. Each source implements TemplateSource and is registered in
// client.cpp.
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

/// A data source for the templates of one task. A query is watched from open() until close().
class TemplateSource {
 public:
  /// An immutable result; a new result is a new object. Null until the first result arrives.
  using Answer = std::shared_ptr<const boost::json::value>;
  /// Invoked by a source that makes its own calls when a query result may have changed.
  using Changed = std::function<void(StepTurn&)>;

  struct Query {
    /// Dependencies with the same ID share one watch.
    std::string id;
    /// Converts a result to a template value. Runs outside the event loop, so it must own everything that it captures.
    std::function<templates::Value(const boost::json::value&)> value_of;
    /// If true, JSON null is not a result: templates wait for the first value and keep the last value after a deletion.
    bool waits_for_value = false;
    /// Returns true if two results look the same to templates. May be null.
    bool (*is_same)(const boost::json::value&, const boost::json::value&) = nullptr;
    /// Adds the secrets in a result to the filter. May be null.
    void (*add_secrets)(const boost::json::value&, SecretFilter&) = nullptr;
  };

  virtual ~TemplateSource() = default;
  virtual bool serves(const StepTurn& turn, const templates::Dependency& wanted) const = 0;
  /// Starts watching a dependency. An error fails the template. The same ID may be opened many times; one close() ends
  /// the watch.
  virtual std::expected<Query, std::string> open(StepTurn& turn, const templates::Dependency& wanted) = 0;
  /// Returns the latest result of an open query.
  virtual Answer answer(StepTurn& turn, const std::string& id) = 0;
  virtual base::Failures failures(const StepTurn& /*turn*/, const std::string& /*id*/) const { return {}; }
  virtual void close(StepTurn& turn, const std::string& id) = 0;
  /// Sends the requests that are due. It is called after answer(), at the deadline, and when credentials have changed.
  virtual void ask(StepTurn& /*turn*/) {}
  virtual Instant deadline() const { return Instant::never(); }

  /// Saves results that cannot be fetched again, under a key unique to this source.
  virtual void save(boost::json::object& /*to*/) const {}
  /// Restores the output of save() after an agent restart. Called before the first open().
  virtual void restore(Now /*now*/, const boost::json::object& /*from*/) {}
  /// Drops restored results that have not been opened. Called once all templates are rendered.
  virtual void forget_restored() {}
};

using MakeTemplateSource = std::unique_ptr<TemplateSource> (*)(const TemplateSource::Changed& changed);
std::span<const MakeTemplateSource> template_source_rows();

}  // namespace core::client
