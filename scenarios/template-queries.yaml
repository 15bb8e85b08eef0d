# Templates read Consul's keys and services, Vault and variables in every form, while keys are deleted and checks fail.
name: template-queries
about: >
  Each function gives what consul-template gives. `key` and a `safe` list keep their last value when it is deleted, and the
  other functions notice that.
cluster:
  servers: 1
  consul: true
  vault: true
  clients:
    - machine: {attributes: {unique.network.ip-address: 192.168.1.20, unique.network.other-addresses: "8.8.4.4 fd00::7"}}
namespaces: [shop]
consul_keys: {app/colour: red, app/empty: "", app/db/port: "5432", apple: green, safe/one: "1", deep/a/one: "1"}
vault_kv_versions: {legacy: 1}
vault_secrets:
  legacy/db: {password: first}
  modern/db: {password: second}
  modern/team/a: {password: third}
variables:
  nomad/jobs/reader: {where: default}
  nomad/jobs/reader@shop: {where: shop, other: two words}
files:
  web.nomad: |
    job "web" {
      update { max_parallel = 0 }
      dynamic "group" {
        for_each = { good = "true", poor = "false", bad = "exit 2" }
        labels   = [group.key]
        content {
          service {
            name = "web"
            tags = ["all", group.key]
            meta { zone = group.key == "bad" ? "b" : "a" }
            check {
              type     = "script"
              task     = "web"
              command  = "sh"
              args     = ["-c", group.value]
              interval = "1m"
              timeout  = "1s"
            }
          }
          task "web" {
            driver = "raw_exec"
            config { command = "/usr/bin/app" }
          }
        }
      }
    }
  reader.nomad: |
    job "reader" {
      namespace = "shop"
      group "reader" {
        task "reader" {
          driver = "raw_exec"
          config { command = "/usr/bin/app" }
          vault {}
          dynamic "template" {
            for_each = ["keys", "kept", "deep", "services", "others"]
            content {
              data        = file("${template.value}.tpl")
              destination = "local/${template.value}"
              change_mode = "noop"
              wait {
                min = "100ms"
                max = "1s"
              }
            }
          }
        }
      }
    }
  keys.tpl: |
    default={{ keyOrDefault "app/colour" "none" }},{{ keyOrDefault "app/empty" "none" }},{{ keyOrDefault "app/size" "none" }};
    exists={{ keyExists "app/colour" }},{{ keyExists "app/empty" }},{{ keyExists "app/size" }};
    ls={{ range ls "app/" }}{{ .Key }}:{{ .Value }},{{ end }};
    tree={{ range tree "app/" }}{{ .Key }}:{{ .Path }},{{ end }};
    explode={{ tree "app/" | explode | toJSON }};
    emptied={{ len (tree "deep") }},{{ len (ls "safe") }};
    folders={{ range $name, $pairs := tree "app/" | byKey }}{{ $name }}:{{ range $pairs }}{{ .Key }}{{ end }}{{ end }};
  kept.tpl: |
    key={{ key "app/colour" }} apple={{ key "apple" }} safe={{ range safeLs "safe" }}{{ .Key }}{{ end }};
  deep.tpl: |
    safe={{ range safeTree "deep" }}{{ .Key }}{{ end }};
  services.tpl: |
    passing={{ range service "web" }}{{ .Tags }}{{ end }};
    warning={{ range service "web|warning" }}{{ .Tags }}{{ end }} both={{ len (service "web" "passing,warning") }};
    critical={{ range service "web|critical" }}{{ .Tags }} {{ .Status }} {{ .Node }} {{ .Address }}{{ end }};
    tags={{ range $tag, $all := service "web|any" | byTag }}{{ $tag }}:{{ len $all }},{{ end }};
    zones={{ range $zone, $all := service "web|any" | byMeta "zone" }}{{ $zone }}:{{ len $all }},{{ end }};
    json={{ range service "web" }}{{ toJSON .Weights }} {{ printf "%+v" .Weights }}{{ end }} ports={{ len (service "web|any" | byPort) }};
    nodes={{ range nodes }}{{ .Node }} {{ .Address }} {{ .Datacenter }}{{ end }} {{ datacenters }};
    own={{ with node }}{{ .Node.Node }}{{ range .Services }}{{ if eq .Service "web" }} web{{ end }}{{ end }}{{ end }};
  others.tpl: |
    kv={{ (secret "legacy/db").Data.password }},{{ (secret "modern/db").Data.data.password }},{{ (secret "modern/data/team/a").Data.data.password }};
    lists={{ secrets "legacy" }}{{ secrets "modern" }}{{ secrets "modern/team/" }}{{ secrets "modern/metadata/team" }};
    lease={{ with secret "database/creds/shop" }}{{ .Renewable }} {{ .LeaseDuration }} {{ eq .LeaseID (print "database/" .Data.password) }}{{ end }};
    pki={{ with pkiCert "pki/issue/web" "common_name=web" }}{{ printf "%q %q %q" .Key .CA .CAChain }}{{ end }};
    variable={{ with nomadVar "nomad/jobs/reader" }}{{ .where }} {{ .Values }} {{ .where.Metadata.Namespace }} {{ .Parent.Path }} {{ toJSON .ItemsMap }}{{ end }};
    addresses={{ sockaddr "GetPrivateIP" }},{{ sockaddr "GetPublicIP" }},{{ sockaddr "GetInterfaceIPs \"eth1\"" }};
    chosen={{ sockaddr `GetAllInterfaces | include "type" "ipv4" | exclude "rfc" "1918" | exclude "flags" "loopback" | attr "name"` }};
    sorted={{ sockaddr `GetAllInterfaces | include "name" "eth" | include "type" "ipv4" | sort "-address" | join "address" " "` }};
    others={{ sockaddr `GetAllInterfaces | include "name" "eth" | sort "name" | unique "name" | offset -1 | join "name" " "` }};
    gateway={{ sockaddr `GetDefaultInterfaces | include "network" "192.168.0.0/16" | math "network" "+1" | limit 1 | attr "address"` }};
timeline:
  - {at: 22s, run: web.nomad}
  - {at: 22s, run: reader.nomad}
  - at: 32s
    operator: &keys alloc fs -namespace shop -job reader reader/local/keys
    says:
      - default=red,none,none;
      - exists=true,true,false;
      - ls=colour:red,empty:,;
      - tree=colour:app/colour,db/port:app/db/port,empty:app/empty,;
      - explode={"colour":"red","db":{"port":"5432"},"empty":""};
      - folders=db:port;
  - at: 32s
    operator: &services alloc fs -namespace shop -job reader reader/local/services
    says:
      - passing=[all good];
      - warning=[all poor] both=2;
      - critical=[all bad] critical client-1 192.168.1.20;
      - tags=all:3,bad:1,good:1,poor:1,;
      - zones=a:2,b:1,;
      - json={"Passing":1,"Warning":1} {Passing:1 Warning:1} ports=1;
      - nodes=client-1 192.168.1.20 dc1 [dc1];
      - own=client-1 web web web;
  - at: 32s
    operator: alloc fs -namespace shop -job reader reader/local/others
    says:
      - kv=first,second,third;
      - lists=[db][db team/][a][a];
      - lease=true 60 true;
      - pki="key\n" "authority\n" ["authority\n"];
      - variable=shop [two words shop] shop nomad/jobs/reader {"other":"two words","where":"shop"};
      - addresses=192.168.1.20,8.8.4.4,8.8.4.4 fd00::7;
      - chosen=eth1;
      - sorted=192.168.1.20 8.8.4.4;
      - others=eth1;
      - gateway=192.168.0.1;
  - {at: 33s..34s, consul_key: app/colour, deleted: true}
  - {at: 33s..34s, consul_key: app/size, value: large}
  - {at: 35s, consul_key: apple, value: ripe}
  - {at: 41s, operator: *keys, says: ["default=none,none,large;", "exists=false,true,true;", "ls=empty:,size:large,;"]}
  - {at: 41s, operator: &kept alloc fs -namespace shop -job reader reader/local/kept, says: key=red apple=ripe safe=one;}
  # An empty safe list holds back the whole file.
  - {at: 42s, consul_key: safe/one, deleted: true}
  - {at: 46s, consul_key: app/colour, value: blue}
  - {at: 52s, operator: *kept, says: key=red apple=ripe safe=one;}
  - {at: 53s, consul_key: safe/two, value: "2"}
  - {at: 59s, operator: *kept, says: key=blue apple=ripe safe=two;}
  - {at: 41s, operator: &deep alloc fs -namespace shop -job reader reader/local/deep, says: safe=a/one;}
  - {at: 42s, consul_key: deep/a/one, deleted: true}
  - {at: 52s, operator: *deep, says: safe=a/one;}
  - {at: 52s, operator: *keys, says: "emptied=0,0;"}
  - {at: 53s, consul_key: deep/b/two, value: "2"}
  - {at: 59s, operator: *deep, says: safe=b/two;}
  - {at: 41s, operator: job scale -detach web poor 0}
  - {at: 59s, operator: *services, says: ["warning= both=1;", "zones=a:1,b:1,;"]}
until: 60s
converges: false
expect:
  - {count_of: allocation placed, is: 4}
  - {never: allocation failed}
require: [a template was written]
