// The files that a task's templates read: their sources, their destinations, and what the function `file` names.
//
// An answer is the file's text, or JSON's null where it cannot be read. Files are read again every two seconds.
#pragma once

#include <string>

#include "core/client/task/steps/template_sources.hpp"

namespace core::client {

/// The file with a template's text, as the job names it.
templates::Dependency source_file(std::string written);
/// A file that a template was written to, by its path within the allocation's folder.
templates::Dependency destination_file(std::string path);

std::unique_ptr<TemplateSource> make_files_source(const TemplateSource::Changed& changed);

}  // namespace core::client
