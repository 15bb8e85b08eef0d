# A batch pipeline whose extract, transform and load tasks run in order and share the allocation directory.
# ends: complete
# log extract: 3 rows
# log transform: 6
# log load: loaded 6
job "pipeline" {
  type        = "batch"
  datacenters = ["dc1"]

  group "etl" {
    task "extract" {
      driver = "raw_exec"
      lifecycle {
        hook = "prestart"
      }
      config {
        command = "sh"
        args    = ["-c", "printf '1\\n2\\n3\\n' > $NOMAD_ALLOC_DIR/data/rows; echo $(wc -l < $NOMAD_ALLOC_DIR/data/rows) rows"]
      }
    }

    task "transform" {
      driver = "raw_exec"
      config {
        command = "bash"
        args = ["-c", <<EOS
sum=0
while read -r row; do sum=$((sum + row)); done < "$NOMAD_ALLOC_DIR/data/rows"
echo "$sum" | tee "$NOMAD_ALLOC_DIR/data/sum"
EOS
        ]
      }
    }

    task "load" {
      driver = "raw_exec"
      lifecycle {
        hook = "poststop"
      }
      config {
        command = "/bin/sh"
        args    = ["-c", "echo loaded $(cat ${NOMAD_ALLOC_DIR}/data/sum)"]
      }
    }
  }
}
