// The engine requests that differ between drivers. All other requests use Docker's API, which Podman also serves.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include <boost/json/object.hpp>

#include "core/drivers/engine/api.hpp"
#include "core/drivers/engine/image_name.hpp"
#include "core/drivers/engine/settings.hpp"

namespace core::drivers::engine {

/// The image that a task needs and how to fetch it.
struct ImageWish {
  ImageName name{};       // may be empty if `archive` is set; the archive then supplies the name
  bool fresh = false;     // pull or load even if the image exists locally
  std::string archive{};  // image archive: an absolute host path or a path in the allocation directory
  RegistryLogin login{};
  bool login_may_fail = false;
  Duration pull_timeout{};
  std::string pull_options{};  // appended to the pull query, such as "&Arch=arm64"
};

/// An image in the engine's local storage.
struct Image {
  std::string name;
  std::string id;
  std::string stop_signal;  // the image's STOPSIGNAL
  bool fetched = false;     // the driver fetched the image and may remove it
  bool has_health_check = false;
  std::string architecture{};  // as Go names it
};

class Dialect {
 public:
  struct Question {
    world::CallEngine call;
    bool is_required = false;  // if this request fails, the engine is considered down
  };

  virtual ~Dialect() = default;

  /// Returns the fingerprint requests that follow the version request each time the engine comes up.
  virtual std::vector<Question> questions(const Api& api) const = 0;
  virtual world::CallEngine inspect_image(const Api& api, std::string_view name) const = 0;
  virtual world::CallEngine pull(const Api& api, const ImageWish& wish) const = 0;
  /// Builds the request that loads an image. The caller attaches the archive as the request body.
  virtual world::CallEngine load(const Api& api, const ImageWish& wish) const = 0;
  /// Builds the request that creates a container from `body` (Creation::body).
  virtual world::CallEngine create(const Api& api, const std::string& name, boost::json::object body,
                                   const Image& image) const = 0;
  /// Returns the JSON key of the labels in Creation::body.
  virtual std::string_view labels_key() const { return "Labels"; }
  virtual world::CallEngine set_cores(const Api& api, const std::string& container, const std::string& cores) const {
    return api.request("POST", "/containers/" + container + "/update", boost::json::object{{"CpusetCpus", cores}});
  }
  /// Returns a value that changes whenever the engine restarts and stops its containers. `facts` holds the version and
  /// the responses to questions(). Returns "" if restarts keep containers running or cannot be detected.
  virtual std::string engine_run(const std::vector<boost::json::value>& /*facts*/) const { return ""; }
  /// True if a container created from `body` gets its own address when it starts.
  virtual bool has_address(const boost::json::object& body) const = 0;
};

}  // namespace core::drivers::engine
