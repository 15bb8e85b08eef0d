#include "simulator/worlds/leader/model_volumes.hpp"

#include <boost/json/parse.hpp>

namespace simulator::quick {

bool serve_volume_request(const generated::Request& request, LoneLeader& leader, std::deque<ModelClient>& clients,
                          core::WallTime now, core::Rng& rng) {
  constexpr std::string_view route = "/v1/volume/host/";
  if (!request.target.starts_with(route)) return false;
  if (request.method == std::string_view("DELETE")) {
    leader.write(core::state::DeleteHostVolume{"default", request.target.substr(route.size()), now}, nullptr);
    return true;
  }
  const boost::json::value body = boost::json::parse(request.body);
  const boost::json::value& wanted = body.at("Volume");
  core::model::DynamicHostVolume volume;
  volume.namespace_ = "default";
  volume.id = rng.uuid();
  volume.name = wanted.at("Name").as_string().c_str();
  volume.node_id = wanted.at("NodeID").as_string().c_str();
  for (const boost::json::value& one : wanted.at("RequestedCapabilities").as_array())
    volume.requested_capabilities.push_back({"file-system", one.at("AccessMode").as_string().c_str()});
  leader.write(core::state::PutHostVolume{volume, now}, [&clients, volume](const core::state::Applied& result) {
    for (ModelClient& client : clients)
      if (result.error.empty() && client.node().id == volume.node_id) client.offer_volume(volume);
  });
  return true;
}

}  // namespace simulator::quick
