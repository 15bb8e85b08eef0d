// Generates the manual's Markdown tables from the tables in the code.
#pragma once

#include <string>

namespace tests::docs {

std::string settings_table();       // agent settings, one table for each block
std::string idle_settings_table();  // settings that are accepted but ignored
std::string driver_settings_table();
std::string driver_tasks_table();  // keys of a task's `config` block
std::string commands_table();
std::string routes_table();
std::string job_fields_table();  // supported job fields, by block
std::string job_gaps_table();    // ignored job fields and their warnings

}  // namespace tests::docs
