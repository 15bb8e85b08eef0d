#include "core/api/jobs/payload.hpp"

#include <memory>
#include <utility>

#include "core/base/snappy.hpp"

namespace core::api {

state::Ref<model::Job> with_plain_payload(const state::Ref<model::Job>& job) {
  constexpr std::size_t max_plain_bytes = std::size_t{1} << 20;  // well above the dispatch payload limit
  if (job == nullptr || job->payload.data.empty()) return job;
  auto bytes = base::from_snappy_block(job->payload.data, max_plain_bytes);
  if (!bytes) return job;
  auto plain = std::make_shared<model::Job>(*job);
  plain->payload.data = std::move(*bytes);
  return plain;
}

}  // namespace core::api
