# Each case has an expression and the value that it must have. The job's meta names the cases that differ.
variable "size" {
  type    = number
  default = 1
  validation {
    condition     = var.size > 0
    error_message = "The size must be positive."
  }
}
variable "colour" { default = "red" }
variable "server" {
  type    = object({ ports = set(number), tls = bool, labels = map(string), pair = tuple([string, number]) })
  default = { ports = [443, "80", 443], tls = "true", labels = { a = 1 }, pair = [1, "2"] }
}

locals {
  # A local may use a later one.
  first  = local.second + 1
  second = 2
  users  = [{ name = "ada", team = "a" }, { name = "bob", team = "b" }, { name = "eve", team = "a" }]
  text   = <<-END
      one
    two ${local.second}
    END

  cases = {
    locals      = [local.first, 3]
    types       = [jsonencode(var.server), "{\"labels\":{\"a\":\"1\"},\"pair\":[\"1\",2],\"ports\":[80,443],\"tls\":true}"]
    arithmetic  = [[2 + 3 * 4, 10 - 4 - 3, 7 / 2, -7 % 3, (1 + 1) * -2, 0.1 + 0.2, 1e3, "2" * 2], [14, 3, 3.5, -1, -4, 0.3, 1000, 4]]
    comparisons = [[1 < 1, 1 <= 1, 2 > 10, 2 >= 2, 1 != 2, "1" == 1, -2 < -1], [false, true, false, true, true, false, true]]
    logic       = [[true || false && false, !true && false, false ? 1 : true ? 2 : 3, true ? 1 : "a"], [true, false, 2, "1"]]
    splats      = [[local.users[*].name, local.users.*.team, local.users[1]["name"]], [["ada", "bob", "eve"], ["a", "b", "a"], "bob"]]
    for_list    = [[for i, user in local.users : "${i}${user.name}" if user.team == "a"], ["0ada", "2eve"]]
    for_groups  = [{ for user in local.users : user.team => user.name... }, { a = ["ada", "eve"], b = ["bob"] }]
    for_order   = [[for key, value in { b = 1, a = 2 } : key], ["a", "b"]]
    heredoc     = [local.text, "  one\ntwo 2\n"]
    directives  = ["%{for n in [1, 2]}%{if n > 1},%{else}<%{endif}${n}%{endfor} ${~"x"~} y", "<1,2xy"]
    escapes     = [[strlen("$${a}%%{b}"), "\u00e9\t", "${1.50}s"], [8, "é\u0009", "1.5s"]]
    attempts    = [[try(local.users[3].name, local.users[0].age, "none"), can(local.users[2]), can(1 + "a")], ["none", true, false]]
    numbers     = [[abs(-2), ceil(1.2), ceil(-1.2), floor(-1.2), max([1, 5, 3]...), min(4, 2), signum(-9)], [2, 2, -1, -2, 5, 2, -1]]
    powers      = [[pow(2, 10), log(16, 2), parseint("ff", 16), parseint("-11", 2)], [1024, 4, 255, -3]]
    range       = [[range(3), range(1, 7, 3), range(3, 1)], [[0, 1, 2], [1, 4], [3, 2]]]
    case        = [[upper("aé"), lower("AB"), title("one two"), strrev("aéb"), strlen("aéb")], ["AÉ", "ab", "One Two", "béa", 3]]
    trim        = [[trim("?a?b!", "!?"), trimprefix("aab", "a"), trimsuffix("abb", "b"), trimspace(" a\n")], ["a?b", "ab", "ab", "a"]]
    lines       = [[chomp("a\r\n\n"), indent(2, "a\nb")], ["a", "a\n  b"]]
    substr      = [[substr("héllo", 1, 3), substr("hello", -3, -1), substr("hello", 3, 9)], ["éll", "llo", "lo"]]
    replace     = [[replace("a-b-c", "-", "--"), regex_replace("a1b22", "([0-9]+)", "<$1>")], ["a--b--c", "a<1>b<22>"]]
    split       = [[split(",", "a,,b,"), join("-", ["a", "b"], ["c"])], [["a", "", "b", ""], "a-b-c"]]
    paths       = [[basename("a/b/c.txt"), dirname("a/b/c.txt")], ["c.txt", "a/b"]]
    format      = [format("%03d|%-4s|%6.2f|%x|%q|%t|%v|%%|%[1]d", 7, "a", 3.14159, 255, "b", true, [1]), "007|a   |  3.14|ff|\"b\"|true|[1]|%|7"]
    formatlist  = [formatlist("%s:%d", ["a", "b"], 80), ["a:80", "b:80"]]
    chunklist   = [chunklist([1, 2, 3], 2), [[1, 2], [3]]]
    coalesce    = [[coalesce(null, "a", "b"), coalescelist([], [1], [2]), compact(["a", "", "b"])], ["a", [1], ["a", "b"]]]
    lists       = [[concat([1], [], [2]), distinct([2, 1, 2]), flatten([[1, [2]], 3])], [[1, 2], [2, 1], [1, 2, 3]]]
    elements    = [[element(["a", "b"], 3), slice([1, 2, 3], 1, 3), contains([1], 2), length([1, 2])], ["b", [2, 3], false, 2]]
    sort        = [sort(["b", "10", "9", "a"]), ["10", "9", "a", "b"]]
    maps        = [[keys({ b = 1, a = 2 }), values({ b = 1, a = 2 }), zipmap(["a", "b"], [1, 2])], [["a", "b"], [2, 1], { a = 1, b = 2 }]]
    merge       = [merge({ a = 1, b = 1 }, { b = 2 }, { c = 3 }), { a = 1, b = 2, c = 3 }]
    lookup      = [[lookup({ a = 1 }, "a", 2), lookup({ a = 1 }, "b", 2)], [1, 2]]
    sets        = [[setunion(["b"], ["a", "b"]), setintersection([1, 2, 3], [2, 3], [3, 1])], [["a", "b"], [3]]]
    setproduct  = [setproduct(["a", "b"], [1, 2]), [["a", 1], ["a", 2], ["b", 1], ["b", 2]]]
    base64      = [[base64encode("ab?>"), base64decode("YWI/Pg=="), urlencode("a b/é")], ["YWI/Pg==", "ab?>", "a+b%2F%C3%A9"]]
    csv         = [csvdecode("a,b\n1,\"x,\"\"y\"\n"), [{ a = "1", b = "x,\"y" }]]
    json        = [jsondecode("{\"a\": [1.5, null, true, \"\\u00e9\"]}"), { a = [1.5, null, true, "é"] }]
    yaml_read   = [yamldecode("a:\n  - 1\n  - b: 'x'\nc: [true, ~]\nd: |\n  text\n"), { a = [1, { b = "x" }], c = [true, null], d = "text\n" }]
    yaml_write  = [yamlencode({ a = [1, { b = "x" }], c = true }), "\"a\":\n- 1\n- \"b\": \"x\"\n\"c\": true\n"]
    hashes      = [[for sum in [md5("abc"), sha1("abc"), sha256("abc"), sha512("abc")] : substr(sum, 0, 8)], ["90015098", "a9993e36", "ba7816bf", "ddaf35a1"]]
    uuid        = [uuidv5("dns", "python.org"), "886313e1-3b8a-5372-9b90-0c9aee199e5d"]
    cidrhost    = [[cidrhost("10.12.127.0/20", 268), cidrhost("10.0.0.0/24", -2), cidrhost("fd00::/64", 34)], ["10.12.113.12", "10.0.0.254", "fd00::22"]]
    cidrsubnet  = [[cidrsubnet("172.16.0.0/12", 4, 2), cidrnetmask("172.16.0.0/12")], ["172.18.0.0/16", "255.240.0.0"]]
    cidrsubnets = [cidrsubnets("10.1.0.0/16", 4, 8, 4), ["10.1.0.0/20", "10.1.16.0/24", "10.1.32.0/20"]]
    formatdate  = [formatdate("EEE, DD MMM YYYY hh:mm:ss Z, H AA", "2024-02-29T13:04:05+02:00"), "Thu, 29 Feb 2024 13:04:05 +02:00, 1 PM"]
    timeadd     = [[timeadd("2024-02-28T23:00:00Z", "25h30m"), timeadd("2026-01-01T00:00:00Z", "-1s")], ["2024-03-01T00:30:00Z", "2025-12-31T23:59:59Z"]]
  }
}

job "expressions" {
  meta {
    result = "${length(local.cases)} cases, wrong: [${join(" ", [for name, one in local.cases : name if jsonencode(one[0]) != jsonencode(one[1])])}]"
    given  = "${var.colour} ${var.size}"
  }
  task "app" {
    driver = "raw_exec"
    config {
      command = "/bin/app"
      args    = ["${NOMAD_ALLOC_DIR}/${upper(var.colour)}", "${attr.kernel.name}"]
    }
  }
}
