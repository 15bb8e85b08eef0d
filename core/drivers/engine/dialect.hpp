// The requests that a driver words in its own way. All others are those of Docker's API, which Podman answers, too.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include <boost/json/object.hpp>

#include "core/drivers/engine/api.hpp"
#include "core/drivers/engine/image_name.hpp"
#include "core/drivers/engine/settings.hpp"

namespace core::drivers::engine {

/// The image that a task wants.
struct ImageWish {
  ImageName name{};       // empty beside `archive`: whichever image that holds
  bool fresh = false;     // it is pulled or loaded though it is there
  std::string archive{};  // a file that has it: an absolute path of the host, or a path in the allocation's folder
  RegistryLogin login{};
  bool login_may_fail = false;
  Duration pull_timeout{};
  std::string pull_options{};  // for the query of the pull: "&Arch=arm64"
};

/// An image that the engine has.
struct Image {
  std::string name;
  std::string id;
  std::string stop_signal;  // the image's own word for how its program is asked to end
  bool fetched = false;     // by us, so it is ours to remove
};

class Dialect {
 public:
  struct Question {
    world::CallEngine call;
    bool is_required = false;  // an engine that refuses it counts as down
  };

  virtual ~Dialect() = default;

  /// What the engine is asked after its version, each time that it has come up.
  virtual std::vector<Question> questions(const Api& api) const = 0;
  virtual world::CallEngine inspect_image(const Api& api, std::string_view name) const = 0;
  virtual world::CallEngine pull(const Api& api, const ImageWish& wish) const = 0;
  /// Without its body, which is the archive.
  virtual world::CallEngine load(const Api& api, const ImageWish& wish) const = 0;
  /// `body` is Creation::body.
  virtual world::CallEngine create(const Api& api, const std::string& name, boost::json::object body,
                                   const Image& image) const = 0;
  /// Where the labels are in Creation::body.
  virtual std::string_view labels_key() const { return "Labels"; }
  virtual world::CallEngine set_cores(const Api& api, const std::string& container, const std::string& cores) const {
    return api.request("POST", "/containers/" + container + "/update", boost::json::object{{"CpusetCpus", cores}});
  }
  /// From the engine's version and the answers to questions(): something that changes whenever the engine has restarted
  /// and stopped its containers. Empty: it does not stop them, or does not tell.
  virtual std::string engine_run(const std::vector<boost::json::value>& /*facts*/) const { return ""; }
  /// Whether such a container gets an address of its own when it starts.
  virtual bool has_address(const boost::json::object& body) const = 0;
};

}  // namespace core::drivers::engine
