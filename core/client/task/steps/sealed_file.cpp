#include "core/client/task/steps/sealed_file.hpp"

#include <utility>

#include <boost/json/serialize.hpp>

#include "core/crypto/seal.hpp"
#include "core/describe/loose_json.hpp"

namespace core::client {
namespace {

constexpr Duration between_sealed_reads = 2s;
constexpr std::size_t max_sealed_bytes = std::size_t{128} * 1024;  // the secrets directory holds 1 MiB by default

}  // namespace

std::string SealedFile::key(const StepTurn& turn) const {
  return crypto::derive(turn.place.node.secret_id, turn.place.alloc.id, path(turn), crypto::key_bytes);
}

void SealedFile::load(StepTurn& turn, Loaded then) {
  loaded_ = std::move(then);
  retry_at_ = turn.now.instant;
  wake(turn);
}

void SealedFile::wake(StepTurn& turn) {
  if (retry_at_ > turn.now.instant) return;
  retry_at_ = Instant::never();
  calls_.send<world::TaskFileRead>(
      turn, world::ReadTaskFile{.key = turn.key(), .path = path(turn), .limit = 2 * max_sealed_bytes},
      "the host to read secrets/" + name_, [this](StepTurn& next, const world::TaskFileRead& read) {
        if (read.may_pass) {
          retry_at_ = next.now.instant + between_sealed_reads;
          return;
        }
        const std::string text = crypto::open(key(next), read.bytes, "").value_or("");
        const boost::json::value contents = describe::parse_or_null(text);
        if (contents.is_object()) digest_ = crypto::sha256(text);
        std::exchange(loaded_, nullptr)(next, contents.is_object() ? contents.get_object() : boost::json::object{});
      });
}

void SealedFile::save(StepTurn& turn, const boost::json::object& contents, const std::function<void(StepTurn&)>& then) {
  check(!calls_.has_open(), "at most one write of an encrypted state file is in progress");
  std::string text = boost::json::serialize(contents);
  if (text.size() > max_sealed_bytes) text = "{}";
  if (text == "{}" && digest_.empty()) return then(turn);
  std::string digest = crypto::sha256(text);
  if (digest == digest_) return then(turn);
  digest_ = std::move(digest);
  // The nonce is derived from the contents, so different contents never share a nonce.
  const std::string nonce = crypto::derive(key(turn), digest_, "nonce", crypto::nonce_bytes);
  calls_.send<world::TaskFileWritten>(
      turn,
      world::WriteTaskFile{.key = turn.key(), .path = path(turn), .bytes = crypto::seal(key(turn), nonce, text, "")},
      "the host to write secrets/" + name_, [then](StepTurn& next, const world::TaskFileWritten& written) {
        if (!written.error.empty())
          next.client.log(
              world::LogLevel::warn,
              "failed to cache the task's secrets; they will be fetched again after an agent restart",
              {{"alloc_id", next.place.alloc.id}, {"task", next.place.task.name}, {"error", written.error}});
        then(next);
      });
}

}  // namespace core::client
