#include "core/client/task/steps/template_sources.hpp"

#include <algorithm>

namespace core::client {

TemplateSources::TemplateSources(const TemplateSource::Changed& changed) {
  for (const auto make : template_source_rows()) all_.push_back(make(changed));
}

TemplateSource::Found TemplateSources::find(StepTurn& turn, const templates::Dependency& wanted) {
  for (const auto& source : all_)
    if (source->serves(turn, wanted)) return source->find(turn, wanted);
  return templates::Source().find(wanted);
}

void TemplateSources::ask(StepTurn& turn) {
  for (const auto& source : all_) source->ask(turn);
}

Instant TemplateSources::deadline() const {
  Instant earliest = Instant::never();
  for (const auto& source : all_) earliest = std::min(earliest, source->deadline());
  return earliest;
}

void TemplateSources::stop(StepTurn& turn) {
  for (const auto& source : all_) source->stop(turn);
}

}  // namespace core::client
