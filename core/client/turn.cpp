#include "core/client/turn.hpp"

template class core::base::Variant<core::client::NoticeKinds>;

namespace core::client {

void Turn::tell(Notice notice) { notices.push_back(std::move(notice)); }

void Turn::log(world::LogLevel level, std::string message, std::vector<world::LogField> fields, std::string module) {
  out.emplace_back(world::Logged{level, std::move(module), std::move(message), std::move(fields)});
}

}  // namespace core::client
