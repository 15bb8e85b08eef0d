// manual_tables NAME: prints a table of the manual. tests/docs/tables_test.py writes the tables into the pages.
#include <algorithm>
#include <array>
#include <cstdio>
#include <string_view>
#include <utility>

#include "tests/docs/tables/tables.hpp"

int main(int count, char** words) {
  using namespace tests::docs;
  constexpr std::array<std::pair<std::string_view, std::string (*)()>, 8> tables{{
      {"settings", settings_table},
      {"idle-settings", idle_settings_table},
      {"driver-settings", driver_settings_table},
      {"driver-tasks", driver_tasks_table},
      {"commands", commands_table},
      {"routes", routes_table},
      {"job-fields", job_fields_table},
      {"job-gaps", job_gaps_table},
  }};
  const std::string_view name = count == 2 ? words[1] : "";
  const auto* const found = std::ranges::find(tables, name, &std::pair<std::string_view, std::string (*)()>::first);
  if (found == tables.end()) {
    std::fputs("usage: manual_tables NAME, one of:", stderr);
    for (const auto& [known, make] : tables) std::fprintf(stderr, " %s", known.data());
    std::fputs("\n", stderr);
    return 2;
  }
  std::fputs(found->second().c_str(), stdout);
  return 0;
}
