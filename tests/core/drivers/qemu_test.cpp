#include "tests/core/drivers/process_rig.hpp"

namespace core::drivers {
namespace {

constexpr const char* said =
    "/usr/bin/qemu-system-i386\n/usr/bin/qemu-system-x86_64\n"
    "QEMU emulator version 7.2.17 (Debian 1:7.2+dfsg-7+deb12u14)\nCopyright (c) 2003-2022 Fabrice Bellard\n";

ProcessRig rig_with_qemu(const std::string& plugin = "null") {
  ProcessRig rig("qemu", plugin);
  rig.host.probes["qemu"] = {.output = said};
  return rig;
}

std::string text(const std::vector<std::string>& args) {
  std::string out;
  for (const auto& arg : args) out += (out.empty() ? "" : " ") + arg;
  return out;
}

TEST(QemuDriver, FindsItsEmulators) {
  auto found = rig_with_qemu().find();
  EXPECT_TRUE(found.detected && found.healthy);
  EXPECT_EQ(found.attributes.at("driver.qemu.version"), "7.2.17");
  EXPECT_EQ(found.attributes.at("driver.qemu.emulators"), "i386,x86_64");
  EXPECT_EQ(rig_with_qemu(R"({"emulators_allowlist": ["i386"]})").find().attributes.at("driver.qemu.emulators"),
            "i386");
  ProcessRig none("qemu");
  none.host.probes["qemu"] = {.exit_code = 127, .output = "/bin/sh: 1: : Permission denied\n"};
  EXPECT_FALSE(none.find().detected);
}

TEST(QemuDriver, StartsAMachineFromItsImage) {
  auto rig = rig_with_qemu();
  rig.find();
  const auto start = rig.started(R"({"image_path": "local/a,b.img"})");
  EXPECT_EQ(start.command, "/usr/bin/qemu-system-x86_64");
  EXPECT_EQ(text(start.args),
            "-machine type=pc,accel=tcg -name a,,b.img -m 256M -drive file=local/a,,b.img,if=ide,id=image0 -nographic");
  EXPECT_EQ(start.limits.memory_mb, 0) << "qemu needs more than its machine has";
  EXPECT_EQ(start.limits.cpu_mhz, 500);
}

TEST(QemuDriver, HasTheNameServersThatTheClientHasInterpolated) {
  auto rig = rig_with_qemu();
  rig.find();
  rig.alloc.allocated_resources.shared.networks.emplace_back().dns = model::DnsConfig{{"${meta.dns}"}, {}, {}};
  rig.dns = {{"10.0.0.53"}, {"home"}, {}};
  const auto args = text(rig.started(R"({"image_path": "a.img"})").args);
  EXPECT_NE(args.find("-netdev user,id=user.0,dns=10.0.0.53,dnssearch=home "), std::string::npos) << args;
}

TEST(QemuDriver, ForwardsPortsAndListensForOrders) {
  auto rig = rig_with_qemu();
  rig.find();
  rig.alloc.allocated_resources.shared.ports = {{.label = "http", .value = 22000}};
  const auto start = rig.started(R"({"image_path": "a.img", "port_map": [{"http": 80}], "graceful_shutdown": true})");
  const auto args = text(start.args);
  EXPECT_NE(args.find("-monitor unix:/srv/allocs/alloc-1/web/qm.sock,server=on,wait=off"), std::string::npos) << args;
  EXPECT_NE(args.find("-netdev user,id=user.0,hostfwd=udp::22000-:80,hostfwd=tcp::22000-:80"), std::string::npos)
      << args;
  EXPECT_EQ(rig.refusal(R"({"image_path": "a.img", "port_map": {"ssh": 22}})"), "Unknown port label \"ssh\"");

  const auto effects = rig.signal("SIGINT");
  const auto& signal = core::base::get<world::SignalTask>(effects.at(0));
  EXPECT_EQ(signal.signal, "SIGINT");
  EXPECT_EQ(signal.socket, "qm.sock");
  EXPECT_EQ(signal.message, "system_powerdown\n");
}

TEST(QemuDriver, TakesImagesAndArgumentsThatAreAllowed) {
  auto rig = rig_with_qemu(R"({"image_paths": ["/srv/images"], "args_allowlist": ["-smp"]})");
  rig.find();
  const auto refusal = [&](const std::string& image) { return rig.refusal(R"({"image_path": ")" + image + "\"}"); };
  for (const char* image :
       {"/srv/images/a.img", "/srv/images/../images/a.img", "/srv/allocs/alloc-1/alloc/a.img", "a.img"})
    EXPECT_EQ(refusal(image), "(it started)") << image;
  for (const char* image : {"/srv/images/../a.img", "/srv/images2/a.img", "../../alloc-2/web/a.img", "/dev/vda"})
    EXPECT_EQ(refusal(image), "image_path is not in the allowed paths") << image;
  EXPECT_EQ(refusal(""), "image_path must be set");
  EXPECT_EQ(rig.refusal(R"({"image_path": "a.img", "args": ["-smp", "2", " -hda"]})"),
            "\" -hda\" is not in args_allowlist");
}

TEST(QemuDriver, SaysWhatIsWrongWithAJob) {
  auto rig = rig_with_qemu();
  rig.find();
  EXPECT_EQ(rig.refusal(R"({"image_path": "a.img", "drive_interface": "usb"})"), "Unsupported drive_interface");
  EXPECT_NE(rig.refusal(R"({"image_path": "a.img", "emulator": "arm"})").find("\"qemu-system-arm\" executable"),
            std::string::npos);
  rig.limits.memory_mb = 64;
  EXPECT_EQ(rig.refusal(R"({"image_path": "a.img"})"), "QEMU memory assignment out of bounds");
  rig.limits.memory_mb = 256;
  rig.task.name = std::string(90, 'a');
  EXPECT_NE(rig.refusal(R"({"image_path": "a.img", "guest_agent": true})").find("longer than the maximum"),
            std::string::npos);
}

}  // namespace
}  // namespace core::drivers
