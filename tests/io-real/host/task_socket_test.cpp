// Tests that the Task API socket works regardless of the files that the task has created.
#include "io-real/host/alloc/task_socket.hpp"

#include <fcntl.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/un.h>

#include <fstream>

#include "tests/io-real/host/host_fixture.hpp"

namespace io_real::host {
namespace {

namespace fs = std::filesystem;
namespace world = core::world;

class TaskSocketTest : public HostTest {
 protected:
  TaskSocketTest() : agent(sandbox.config()) { make_alloc_dir(agent); }

  bool somebody_listens() const {
    const Fd socket(::socket(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0));
    const Fd place(::open((alloc_dir / alloc_id / path).c_str(), O_PATH | O_CLOEXEC));
    sockaddr_un address{.sun_family = AF_UNIX, .sun_path = ""};
    ("/proc/self/fd/" + std::to_string(place.get())).copy(address.sun_path, sizeof address.sun_path - 1);
    return ::connect(socket.get(), reinterpret_cast<const sockaddr*>(&address), sizeof address) == 0;
  }

  const std::string path = "web/secrets/api.sock";
  const world::TaskKey key{alloc_id, "web"};
  Agent agent;
  const fs::path alloc_dir = sandbox.config().alloc_dir;
};

TEST_F(TaskSocketTest, TakesThePlaceOfWhatIsThere) {
  const fs::path file = alloc_dir / alloc_id / path;
  const fs::path elsewhere = sandbox.root / "elsewhere";
  std::ofstream(elsewhere) << "kept";
  fs::create_symlink(elsewhere, file);
  for (int life = 0; life < 2; ++life) {
    const auto socket = open_task_socket(alloc_dir, {key, path});
    ASSERT_TRUE(socket) << socket.error();
    EXPECT_TRUE(somebody_listens());
    struct stat status{};
    ASSERT_EQ(::lstat(file.c_str(), &status), 0);
    EXPECT_EQ(status.st_mode, S_IFSOCK | 0666U);
  }
  EXPECT_FALSE(somebody_listens()) << "it went with its descriptor";
  remove_task_socket(alloc_dir, {key, path});
  EXPECT_FALSE(fs::exists(fs::symlink_status(file)));
  EXPECT_TRUE(fs::exists(elsewhere));
}

TEST_F(TaskSocketTest, IsNeverOutsideOfTheAllocation) {
  fs::create_directory(sandbox.root / "others");
  fs::remove_all(alloc_dir / alloc_id / "web" / "local");
  fs::create_symlink(sandbox.root / "others", alloc_dir / alloc_id / "web" / "local");
  EXPECT_FALSE(open_task_socket(alloc_dir, {key, "web/local/api.sock"}));
  EXPECT_TRUE(fs::is_empty(sandbox.root / "others"));
  EXPECT_FALSE(open_task_socket(alloc_dir, {{"..", "web"}, path}));
  EXPECT_FALSE(open_task_socket(alloc_dir, {{"not-there", "web"}, path}));
}

}  // namespace
}  // namespace io_real::host
