#include "core/client/task/steps/connect_native.hpp"

#include <array>

#include "core/client/network/names.hpp"
#include "core/client/services/consul_sockets.hpp"
#include "core/client/task/steps/consul_token.hpp"
#include "core/client/task/steps/secret_files.hpp"
#include "core/client/task/task_event.hpp"
#include "core/model/connect.hpp"

namespace core::client {
namespace {

constexpr std::uint64_t largest_certificate_file = 512 * 1024;

struct SharedTlsFile {
  std::string world::ClientTls::* path;
  const char* name;
  const char* variable;
};
constexpr std::array shared_tls_files{
    SharedTlsFile{&world::ClientTls::ca_file, "consul_ca_file.pem", "CONSUL_CACERT"},
    SharedTlsFile{&world::ClientTls::cert_file, "consul_cert_file.pem", "CONSUL_CLIENT_CERT"},
    SharedTlsFile{&world::ClientTls::key_file, "consul_key_file.pem", "CONSUL_CLIENT_KEY"}};

Variables native_variables(const StepTurn& turn, const consul::Config& consul) {
  const Variables& known = turn.prepared.env.variables();
  Variables out{{"CONSUL_HTTP_ADDR", consul::http_address(consul)}};
  if (own_network(turn.place.group) != nullptr) {
    const std::string_view socket = consul_http_socket;
    out["CONSUL_HTTP_ADDR"] = "unix://" + known.at("NOMAD_ALLOC_DIR") + std::string(socket.substr(socket.find('/')));
    if (consul::speaks_tls(consul)) out["CONSUL_TLS_SERVER_NAME"] = "localhost";
  }
  if (const auto token = turn.prepared.credentials.find(consul_service_credential);
      token != turn.prepared.credentials.end())
    out["CONSUL_HTTP_TOKEN"] = token->second.token;
  if (!consul.shares_tls) return out;
  if (consul::speaks_tls(consul)) out["CONSUL_HTTP_SSL"] = "true";
  if (consul.tls.skip_verify) out["CONSUL_HTTP_SSL_VERIFY"] = "false";
  for (const SharedTlsFile& file : shared_tls_files)
    if (!(consul.tls.*file.path).empty()) out[file.variable] = known.at("NOMAD_SECRETS_DIR") + '/' + file.name;
  return out;
}

class ConnectNative final : public Step {
 public:
  void begin(StepTurn& turn) override {
    calls_.cancel_all();
    if (turn.config.consul) turn.prepared.env.provide(turn.place, native_variables(turn, *turn.config.consul));
    if (turn.task_runs || !turn.config.consul || !turn.config.consul->shares_tls)
      turn.news.emplace_back(StepDone{});
    else
      copy_from(turn, 0, {});
  }
  void stop(StepTurn&) override { calls_.cancel_all(); }

 private:
  // Read the certificates on every start, because the operator may have replaced them.
  void copy_from(StepTurn& turn, std::size_t at, std::vector<SecretFile> files) {
    if (at == shared_tls_files.size()) return write_secret_files(turn, calls_, std::move(files), &end);
    const std::string& path = turn.config.consul->tls.*shared_tls_files[at].path;
    if (path.empty()) return copy_from(turn, at + 1, std::move(files));
    calls_.send<world::TaskFileRead>(
        turn, world::ReadTaskFile{.key = turn.key(), .path = path, .limit = largest_certificate_file, .on_host = true},
        "the disk to read " + path,
        [this, at, files = std::move(files)](StepTurn& next, const world::TaskFileRead& read) {
          if (!read.error.empty()) return end(next, read.error);
          std::vector<SecretFile> more = files;
          more.push_back({shared_tls_files[at].name, read.bytes});
          copy_from(next, at + 1, std::move(more));
        });
  }

  static void end(StepTurn& turn, const std::string& error) {
    if (error.empty())
      turn.news.emplace_back(StepDone{});
    else
      turn.news.emplace_back(StepFailed{
          task_event::hook_failed("connect_native: failed to copy Consul TLS certificates: " + error), true});
  }

  StepCalls calls_;
};

}  // namespace

bool wants_connect_native(const model::TaskGroup&, const model::Task& task) {
  return model::role_of(task) == model::native_role;
}

std::unique_ptr<Step> make_connect_native_step(const StoredStep&) { return std::make_unique<ConnectNative>(); }

}  // namespace core::client
