# Restrictions for jobs on a client. The package writes this file at its first installation only.
client {
  options = {
    # Tasks of exec, java and qemu may not run as root.
    "user.denylist" = "root"

    # Deny other users access to the directories of raw_exec tasks that run as root. Remove this line if such a task
    # switches to another user, as web servers do, and still needs its files.
    "driver.raw_exec.private_folders" = "true"
  }
}
