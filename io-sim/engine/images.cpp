#include "io-sim/engine/images.hpp"

#include <utility>

#include <boost/json/serialize.hpp>

#include "io-sim/engine/libpod.hpp"

namespace io_sim::engine {

std::string Images::pulled_name(const Request& request) {
  if (is_libpod(request)) return request.query.at("reference");
  const std::string& tag = request.query.at("tag");
  return request.query.at("fromImage") + (tag.contains(':') ? "@" : ":") + tag;
}

Reply Images::inspect(const std::string& name, const ImageLife& life) {
  if (!names_.contains(name) && (life.present || std::exchange(loaded_, false))) names_.insert(name);
  if (!names_.contains(name)) return refusal(404, "No such image: " + name);
  boost::json::object config;
  if (life.has_health_check) config["Healthcheck"].emplace_object()["Test"] = {"CMD", "/check"};
  boost::json::object image{{"Id", name}, {"Config", std::move(config)}};
  if (!life.architecture.empty()) image["Architecture"] = life.architecture;
  return {200, boost::json::serialize(image)};
}

Reply Images::pull(const Request& request, const ImageLife& life, core::Duration usual) {
  const std::string name = pulled_name(request);
  // Podman sends its status line before it contacts the registry.
  if (life.missing && is_libpod(request))
    return {200, R"({"error":"reading manifest: manifest unknown"})"
                 "\n"};
  if (life.missing) return refusal(404, "manifest for " + name + " not found: manifest unknown: manifest unknown");
  pulls_[request.call.call] = name;
  if (is_libpod(request)) {
    const boost::json::object report{{"id", name}, {"images", boost::json::array{boost::json::value(name)}}};
    return {200, boost::json::serialize(report) + '\n', life.pulls_in.value_or(usual)};
  }
  return {200,
          R"({"status":"Downloading","id":"a","progressDetail":{"current":1048576,"total":4194304}})"
          "\n"
          R"({"status":"Download complete","id":"a"})"
          "\n"
          R"({"status":"Pull complete","id":"a"})"
          "\n",
          life.pulls_in.value_or(usual)};
}

Reply Images::load() {
  loaded_ = true;
  return {200, R"({"stream":"Loaded image"})"};
}

Reply Images::remove(const std::string& name, bool is_in_use) {
  if (is_in_use) return refusal(409, "conflict: unable to delete " + name + ": a container uses it");
  if (names_.erase(name) == 0) return refusal(404, "No such image: " + name);
  return {200, "[]"};
}

void Images::answered(core::world::EngineCallId call) {
  if (const auto pulled = pulls_.extract(call)) names_.insert(pulled.mapped());
}

}  // namespace io_sim::engine
