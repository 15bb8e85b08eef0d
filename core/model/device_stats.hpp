// The latest statistics of a client's devices. They are never stored.
#pragma once

#include <string>

#include <boost/json/object.hpp>

namespace core::model {

struct DeviceGroupStats {
  std::string vendor;
  std::string type;
  std::string name;
  boost::json::object instances{};  // by device ID, in the form of the HTTP API: Summary, Stats and Timestamp
};

}  // namespace core::model
