// The released names of core/template/reads.hpp.
#pragma once

#include "core/jobspec/traits.hpp"

namespace simulator::rehearse {

using ServiceQuery = core::templates::ServiceQuery;
using TemplateReads = core::templates::TemplateReads;

inline TemplateReads reads_of(const core::model::Template& written,
                              const std::map<std::string, std::string>& environment) {
  return core::jobspec::reads_of(written, environment);
}

}  // namespace simulator::rehearse
