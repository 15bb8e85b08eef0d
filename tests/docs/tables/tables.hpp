// Tables of the manual, as Markdown, made of what the program knows of itself.
#pragma once

#include <string>

namespace tests::docs {

std::string settings_table();       // of the agent's configuration, a table for each block
std::string idle_settings_table();  // what is read and has no effect
std::string driver_settings_table();
std::string driver_tasks_table();  // what a task's `config` may hold
std::string commands_table();
std::string routes_table();
std::string job_fields_table();  // by block: what has an effect
std::string job_gaps_table();    // what has none, and what is said of it

}  // namespace tests::docs
