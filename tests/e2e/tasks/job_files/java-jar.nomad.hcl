# A jar, fetched and run by the java driver.
# needs: java
# ends: complete
# log app: Hello from Java, heap 32m
variable "downloads" {
  default = "http://127.0.0.1:8000"
}

job "java-jar" {
  datacenters = ["dc1"]
  type        = "batch"

  group "java" {
    task "app" {
      driver = "java"

      artifact {
        source = "${var.downloads}/hello.jar"
      }

      config {
        jar_path    = "local/hello.jar"
        jvm_options = ["-Xmx32m", "-Xms16m", "-Dheap=32m"]
      }

      resources {
        cpu    = 200
        memory = 256
      }
    }
  }
}
