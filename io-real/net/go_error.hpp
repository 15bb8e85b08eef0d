// Errors as Go's net package words them: operators and scripts know Nomad's messages.
#pragma once

#include <cerrno>
#include <string>
#include <string_view>
#include <system_error>

#include "core/base/address.hpp"

namespace io_real::net {

/// "connection refused": the system's text, as Go writes it.
std::string go_error(int error);

/// Whether a socket could not be made or connected because this process or its machine is short of something.
inline bool is_own_shortage(int error) {
  return error == EMFILE || error == ENFILE || error == ENOMEM || error == ENOBUFS;
}

/// "listen tcp 127.0.0.1:4647: bind: address already in use".
std::string listen_error(std::string_view network, const core::Address& address, std::string_view call, int error);

}  // namespace io_real::net
