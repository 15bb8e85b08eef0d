# What jobs may not do on a client. The package writes this file at its first installation only.
client {
  options = {
    # Tasks of exec, java and qemu may not ask for the user root.
    "user.denylist" = "root"

    # Other users stay out of the folders of root's raw_exec tasks, too. Take this line out if such a task changes to
    # another user by itself, as a web server does, and then needs its files.
    "driver.raw_exec.private_folders" = "true"
  }
}
