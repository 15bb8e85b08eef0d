#include "io-sim/host/artifacts.hpp"

#include <utility>

#include "core/artifact/source.hpp"
#include "io-sim/world.hpp"

namespace io_sim {

namespace world = core::world;

namespace {

std::map<std::string, std::string> unpacked(const world::FetchArtifact& fetch, const FetchLife& life) {
  if (fetch.mode == "file") return {{fetch.destination, life.files.empty() ? "artifact" : life.files.begin()->second}};
  const std::string folder = fetch.destination.ends_with('/') ? fetch.destination : fetch.destination + '/';
  const std::string source = fetch.source.substr(0, fetch.source.find('?'));
  if (life.files.empty()) return {{folder + source.substr(source.rfind('/') + 1), "artifact"}};
  std::map<std::string, std::string> out;
  for (const auto& [name, text] : life.files) out.emplace(folder + name, text);
  return out;
}

world::ArtifactFetched failed_fetch(world::WorkToken token, const CallFailure& failure) {
  constexpr std::uint16_t unavailable = 503;
  if (failure.kind == CallFailure::Kind::refused) return {token, "bad response code: 503", true, unavailable};
  return {token, failure.text(), true, 0, failure.kind == CallFailure::Kind::answer_lost};
}

}  // namespace

void Artifacts::on(const world::FetchArtifact& fetch) {
  const auto& script = link_.world().script_fetch;
  FetchLife life = script ? script(link_.node(), fetch) : FetchLife{};
  if (const auto source = core::artifact::parse_source(fetch.source, fetch.options, fetch.mode); !source)
    life.error = source.error();
  else if (source->is_in_bucket() && !fetch.instance.cloud.empty())
    ++link_.world().metadata_requests[link_.node()];  // the download may ask for the instance's credentials
  staged_.erase(fetch.resumes);
  staged_[fetch.token];
  const auto serve = [this, fetch, life] {
    const std::string error = link_.is_disk_full() ? "write: No space left on device" : life.error;
    if (error.empty()) staged_[fetch.token] = unpacked(fetch, life);
    return world::ArtifactFetched{fetch.token, error, life.recoverable};
  };
  link_.call({.service = Service("artifacts"),
              .token = fetch.token,
              .takes = link_.program_time() + life.takes,
              .timeout = fetch.limits.time,
              .done_at_its_end = true,
              .serve = serve,
              .fail = [token = fetch.token](const CallFailure& failure) { return failed_fetch(token, failure); }});
}

void Artifacts::on(const world::InstallArtifact& install) {
  auto staged = staged_.extract(install.staged);
  const auto serve = [this, install, all = staged.empty() ? decltype(staged_)::mapped_type{} : staged.mapped()] {
    if (all.empty()) return world::TaskFileWritten{install.token, "the artifact is not staged"};
    if (!files_.folders().contains(install.key.alloc_id))
      return world::TaskFileWritten{install.token, "rename: No such file or directory"};
    for (const auto& [path, text] : all) files_.contents()[files_.resolve(install.key.alloc_id, path)] = text;
    return world::TaskFileWritten{install.token, ""};
  };
  link_.call({.service = Service("files"),
              .token = install.token,
              .takes = link_.file_time(),
              .serve = serve,
              .fail = [token = install.token](const CallFailure&) {
                return world::TaskFileWritten{token, "rename: Input/output error"};
              }});
}

}  // namespace io_sim
