// The rows behind fields.hpp. Internal to this folder.
#pragma once

#include <span>
#include <string_view>

namespace simulator::rehearse {

/// The fields of one described type, separated by spaces.
struct FieldRow {
  std::string_view type;
  std::string_view copied;
  std::string_view replaced{};
  std::string_view harmless{};
};

struct DoubtfulField {
  std::string_view type;
  std::string_view field;
  std::string_view feature;  // completes "web.api uses ..."
};

/// JSON keys that responses have beside the described fields, and that are harmless.
struct ExtraKeys {
  std::string_view type;
  std::string_view keys;
};

std::span<const FieldRow> field_rows();
std::span<const DoubtfulField> doubtful_fields();
std::span<const ExtraKeys> extra_keys();

inline constexpr const char* schedule_feature = "a schedule";

}  // namespace simulator::rehearse
