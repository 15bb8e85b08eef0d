// Reads the files that templates depend on: their `source` and `destination` files, and the files passed to the `file`
// function.
//
// A result is the file's contents, or JSON null if the file is unreadable. Files are polled every two seconds.
#pragma once

#include <string>

#include "core/client/task/steps/template_sources.hpp"

namespace core::client {

/// Returns the dependency on a template's source file. `written` is the path from the job.
templates::Dependency source_file(std::string written);
/// Returns the dependency on a template's destination. `path` is relative to the allocation directory.
templates::Dependency destination_file(std::string path);

std::unique_ptr<TemplateSource> make_files_source(const TemplateSource::Changed& changed);

}  // namespace core::client
