#include "core/drivers/docker/config.hpp"

#include <type_traits>
#include <utility>

namespace core::describe {

template <>
const Type& type_of<drivers::docker::TaskConfig>() {
  static const Type& type = []() -> const Type& {
    static const drivers::docker::TaskConfig sample{};
    Type& whole = detail::make_type(static_cast<drivers::docker::TaskConfig*>(nullptr));
    const auto add = [&]<class Part>(const Part& part) {
      const auto offset = reinterpret_cast<const char*>(&part) - reinterpret_cast<const char*>(&sample);
      for (Field field : type_of<Part>().fields) {
        field.offset += static_cast<std::size_t>(offset);
        whole.fields.push_back(std::move(field));
      }
    };
    add(static_cast<const drivers::docker::ProgramConfig&>(sample));
    add(static_cast<const drivers::docker::HostAccessConfig&>(sample));
    return whole;
  }();
  return type;
}

}  // namespace core::describe
