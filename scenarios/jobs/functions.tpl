{{- /* Cases with fixed results, mostly from tests/core/template/vectors. The rule RENDERED compares both sides. */ -}}
{{ define "pair" }}[{{ . }}]{{ end }}{{ template "pair" 1 }}<=>[1];;
{{ scratch.Set "a" 1 }}{{ scratch.SetX "a" 2 }}{{ scratch.Get "a" }}{{ scratch.Key "a" }}{{ scratch.Key "b" }}<=>1truefalse;;
{{ scratch.MapSet "m" "b" 2 }}{{ scratch.MapSet "m" "a" 1 }}{{ scratch.MapSetX "m" "a" 3 }}{{ scratch.MapValues "m" }}<=>[1 2];;
{{ env "NOMAD_META_owner" }} {{ env "node.datacenter" }} {{ env "meta.rack" }} {{ env "NOMAD_TASK_NAME" }}<=>shop dc1 r1 reader;;
a{{/* comment */}}b<=>ab;;
a {{- /* comment */ -}} b<=>ab;;
{{- 3 -}}<=>3;;
x  {{- 3 -}}  y<=>x3y;;
x  {{-3 }}  y<=>x  -3  y;;
{{"quoted \"text\"\n\u00e4\x41\101"}}<=>quoted "text"
äAA;;
{{`raw \n text`}}<=>raw \n text;;
{{ 'a' }} {{ '\n' }} {{ '\'' }}<=>97 10 39;;
{{ 0x1F }} {{ 0b101 }} {{ 0o17 }} {{ 017 }} {{ 1_000 }} {{ 1e3 }} {{ 1.50 }} {{ .5 }} {{ -7 }} {{ +7 }} {{ 0x1p4 }}<=>31 5 15 15 1000 1000 1.5 0.5 -7 7 16;;
{{ true }} {{ false }}<=>true false;;
{{ $x := 1 }}{{ $x }}{{ $x = 2 }}{{ $x }}<=>12;;
{{ $x := 1 }}{{ if true }}{{ $x = 2 }}{{ $y := 3 }}{{ $x }}{{ $y }}{{ end }}{{ $x }}<=>232;;
{{ $x := 1 }}{{ if true }}{{ $x := 2 }}{{ $x }}{{ end }}{{ $x }}<=>21;;
{{ if 0 }}a{{ else if "" }}b{{ else if 1 }}c{{ else }}d{{ end }}<=>c;;
{{ if $x := "v" }}{{ $x }}{{ end }}<=>v;;
{{ if $x := "" }}{{ $x }}{{ else if eq $x "" }}empty{{ end }}<=>empty;;
{{ with "v" }}{{ . }}{{ else }}no{{ end }}<=>v;;
{{ with "" }}{{ . }}{{ else }}no{{ end }}<=>no;;
{{ with "" }}a{{ else with "b" }}{{ . }}{{ end }}<=>b;;
{{ with $x := 5 }}{{ $x }}{{ . }}{{ end }}<=>55;;
{{ range split "," "a,b,c" }}[{{ . }}]{{ end }}<=>[a][b][c];;
{{ range $e := split "," "a,b,c" }}[{{ $e }}]{{ end }}<=>[a][b][c];;
{{ range split "," "" }}x{{ else }}none{{ end }}<=>none;;
{{ range $i := split "," "a,b,c" }}{{ if eq $i "b" }}{{ continue }}{{ end }}{{ $i }}{{ end }}<=>ac;;
{{ range $i := split "," "a,b,c" }}{{ if eq $i "b" }}{{ break }}{{ end }}{{ $i }}{{ end }}!<=>a!;;
{{ range 3 }}{{ . }}{{ end }}<=>012;;
{{ range $i := 3 }}{{ $i }}{{ end }}<=>012;;
{{ range 0 }}x{{ else }}none{{ end }}<=>none;;
{{ range loop 3 }}{{ . }}{{ end }}<=>012;;
{{ range loop 2 5 }}{{ . }}{{ end }}<=>234;;
{{ range $i, $v := loop 2 5 }}{{ $i }}{{ $v }} {{ end }}<=>02 13 24 ;;
{{ range loop "2" "4" }}{{ . }}{{ end }}<=>23;;
{{ $l := loop 4 }}{{ range $l }}{{ . }}{{ if eq . 1 }}{{ break }}{{ end }}{{ end }}|{{ range $l }}{{ . }}{{ end }}|{{ range $l }}x{{ else }}over{{ end }}<=>01|23|over;;
{{ $i := 0 }}{{ $e := "" }}{{ range $i, $e = split "," "a,b" }}{{ end }}{{ $i }}{{ $e }}<=>1b;;
{{ "x" | printf "%s-%s" "y" }}<=>y-x;;
{{ "a" | print "b" | print "c" }}<=>cba;;
{{ (print "a" "b") | len }}<=>2;;
{{ (parseJSON `{"a":{"b":7}}`).a.b }}<=>7;;
{{ $j := parseJSON `{"a":{"b":7}}` }}{{ $j.a.b }}{{ $j.a }}{{ $j }}<=>7map[b:7]map[a:map[b:7]];;
{{ $j := parseJSON `{"b":1,"a":2,"C":3}` }}{{ range $k, $v := $j }}{{ $k }}{{ $v }} {{ end }}<=>C3 a2 b1 ;;
{{ with $j := parseJSON `{"a":{"b":7}}` }}{{ .a.b }}{{ $j.a.b }}{{ end }}<=>77;;
{{ parseJSON `[1,2.5,"x",null,true,{"a":[]},1e21,1e-7,123456789]` }}<=>[1 2.5 x <nil> true map[a:[]] 1e+21 1e-07 1.23456789e+08];;
{{ index (parseJSON `{"a":[10,20]}`) "a" 1 }}<=>20;;
{{ index (parseJSON `{"a":[10,20]}`) "x" }}<=><no value>;;
{{ index "abc" 1 }}<=>98;;
{{ index (parseJSON `[[1,2],[3,4]]`) 1 0 }}<=>3;;
{{ slice "abcdef" 2 4 }}{{ slice "abcdef" 2 }}{{ slice "abcdef" }}<=>cdcdefabcdef;;
{{ slice (split "," "a,b,c") 1 }}<=>[b c];;
{{ len "äb" }}{{ len (split "," "a,b") }}{{ len (parseJSON `{"a":1}`) }}<=>321;;
{{ and 1 0 2 }}{{ and 1 2 }}{{ or 0 "" "x" }}{{ or 0 "" }}{{ not 0 }}{{ not "a" }}<=>02xtruefalse;;
{{ and true (eq 1 1) }}{{ 0 | or 1 }}{{ 1 | and 0 }}<=>true10;;
{{ and false (index (split "," "a") 5) }}<=>false;;
{{ js `it's "<b>" & a=b \ ` }}{{ js "\n\u2028ä" }}<=>it\'s \"\u003Cb\u003E\" \u0026 a\u003Db \\ \u000A\u2028ä;;
{{ urlquery `a b&c=d/ä~-_.` }}<=>a+b%26c%3Dd%2F%C3%A4~-_.;;
{{ print 1 2 "a" "b" 3 4 }}|{{ print "a" 1 2 }}|{{ println "a" 1 2 }}|{{ print }}|{{ print nil }}<=>1 2ab3 4|a1 2|a 1 2
||<nil>;;
{{ print (parseJSON `{"n":null}`).n }}|{{ (parseJSON `{"n":null}`).n }}|{{ (parseJSON `{}`).x }}<=><nil>|<no value>|<no value>;;
{{ true | not }}<=>false;;
{{ $x := parseJSON `{"a":null}` }}{{ if $x.a }}y{{ else }}n{{ end }}{{ if $x.zz }}y{{ else }}n{{ end }}<=>nn;;
{{ "a" -}}<=>a;;
{{ printf "%d" 3 | printf "%s%s" "n" }}<=>n3;;
{{ (1) }}{{ ((2)) }}<=>12;;
{{ $x := 1 | print }}{{ $x }}<=>1;;
{{with $}}a{{else}}b{{end}}<=>b;;
{{range $k, $v := parseJSON "{}"}}a{{else}}b{{end}}<=>b;;
{{ len (slice (parseJSON "[1,2,3]") 1 2) }}<=>1;;
{{"a" | len | print "n="}}<=>n=1;;
{{ $.a }}<=><no value>;;
{{ .a }}<=><no value>;;
{{ . }}<=><no value>;;
{{ $ }}<=><no value>;;
{{ .a.b.c }}<=><no value>;;
{{/* a */}}{{/* b */}}<=>;;
{{ "}}" }}<=>}};;
}} {{ 1 }} }}<=>}} 1 }};;
{{ $größe := 1 }}{{ $größe }}<=>1;;
line1
{{ if true -}}
  trimmed
{{- end }}
line2<=>line1
trimmed
line2;;
{{ "a" -}}

   b<=>ab;;
{{ "x"}}{{	"tab"	}}{{
"newline"
}}<=>xtabnewline;;
{{ range $i := split "," "a,b" }}
  item {{ $i }}
{{- end }}
<=>
  item a
  item b
;;
{{ eq 1 1 }}{{ eq 1 2 }}{{ eq 1 2 1 }}{{ eq "a" "a" }}{{ eq 1.5 1.5 }}{{ eq true true }}<=>truefalsetruetruetruetrue;;
{{ ne 1 2 }}{{ lt 1 2 }}{{ le 2 2 }}{{ gt 3 2 }}{{ ge 2 3 }}<=>truetruetruetruefalse;;
{{ lt "a" "b" }}{{ lt 1.5 2.5 }}{{ gt "b" "a" }}<=>truetruetrue;;
{{ eq (parseInt "5") 5 }}{{ eq (parseUint "5") 5 }}{{ lt (parseUint "5") 6 }}{{ gt -1 (parseUint "5") }}<=>truetruetruefalse;;
{{ eq (parseUint "5") (parseInt "5") }}{{ ge (parseUint "5") 5 }}<=>truetrue;;
{{ eq (parseJSON "5") 5.0 }}<=>true;;
{{ eq (env "NAME") "web" }}<=>true;;
{{ ne (parseFloat "NaN") (parseFloat "NaN") }}{{ lt (parseFloat "NaN") 1.0 }}{{ ge (parseFloat "NaN") 1.0 }}{{ gt (parseFloat "NaN") 1.0 }}<=>truefalsetruetrue;;
{{ eq (parseJSON "null") nil }}<=>true;;
{{ if and (eq 1 1) (ne "a" "b") }}yes{{ end }}<=>yes;;
{{ env "NAME" }}|{{ env "NOPE" }}|{{ envOrDefault "NOPE" "d" }}|{{ envOrDefault "EMPTY" "d" }}|{{ envOrDefault "NAME" "d" }}|{{ mustEnv "PORT" }}<=>web||d||web|8080;;
{{ toUpper "abcä" }}{{ toLower "ABCÄ" }}{{ toTitle "hello wORLD-of it's a_b c.d 3d x/y" }}<=>ABCÄabcäHello WORLD-Of It's A_b C.d 3D X/Y;;
{{ toTitle "ünder élan (paren) \"quote\" tab	x" }}<=>Ünder Élan (Paren) "Quote" Tab	X;;
{{ trimSpace "  a b \n" }}|{{ trim "xy" "xyaxy" }}|{{ trimPrefix "ab" "abc" }}|{{ trimSuffix "bc" "abc" }}|{{ trimPrefix "x" "abc" }}<=>a b|a|c|a|abc;;
{{ split "," " a,b, c " }}|{{ split "" "abä" }}|{{ split "," "" }}|{{ split ";" "a" }}<=>[a b  c]|[a b ä]|[]|[a];;
{{ splitToMap "," ":" "a:1,b:2:3,c" }}|{{ (splitToMap "," ":" "a:1").a }}|{{ (splitToMap "," ":" "a:1").zz }}|<=>map[a:1 b:2:3]|1||;;
{{ join "-" (split "," "a,b,c") }}|{{ "a b" | split " " | join "+" }}<=>a-b-c|a+b;;
{{ replaceAll "a" "bb" "banana" }}|{{ replaceAll "" "-" "ab" }}|{{ "x" | replaceAll "x" "y" }}<=>bbbnbbnbb|-a-b-|y;;
{{ regexReplaceAll "[0-9]+" "N" "a1b22" }}|{{ regexReplaceAll "(\\w)(\\w)" "$2$1" "abcd" }}|{{ regexReplaceAll "(?P<x>a)" "<${x}>" "aba" }}<=>aNbN|badc|<a>b<a>;;
{{ regexReplaceAll "a*" "x" "baaac" }}|{{ regexReplaceAll "(a)" "$1b" "a" }}|{{ regexReplaceAll "a" "$$" "a" }}|{{ regexReplaceAll "" "-" "äb" }}<=>xbxcx||$|-ä-b-;;
{{ regexReplaceAll "a" "$" "a" }}|{{ regexReplaceAll "a" "${" "a" }}|{{ regexReplaceAll "a" "$x$0" "a" }}<=>$|${|a;;
{{ regexMatch "foo.*" "xfoobar" }}{{ regexMatch "^foo" "xfoo" }}{{ "foo" | regexMatch "o+$" }}<=>truefalsetrue;;
{{ indent 4 "a\nb\n\nc" }}|{{ "x" | indent 2 }}<=>    a
    b

    c|  x;;
{{ base64Encode "hello?>" }}|{{ base64URLEncode "hello?>" }}|{{ base64Decode "aGVsbG8/Pg==" }}|{{ base64URLDecode "aGVsbG8_Pg==" }}|{{ base64Decode "YW\nJj" }}<=>aGVsbG8/Pg==|aGVsbG8_Pg==|hello?>|hello?>|abc;;
{{ sha256Hex "a" }} {{ md5sum "a" }} {{ hmacSHA256Hex "message" "key" }}<=>ca978112ca1bbdcafac231b39a23dc4da786eff8147c4e72b9807785afee48bb 0cc175b9c0f1b6a831c399e269772661 6e9ef29b75fffc5b7abae527d58fdadb2fe42e7219011976917343065f58ed4a;;
{{ parseBool "true" }}{{ parseBool "" }}{{ parseBool "1" }}{{ parseFloat "1.5" }}{{ parseFloat "" }}{{ parseInt "-5" }}{{ parseUint "5" }}{{ parseInt "" }}<=>truefalsetrue1.50-550;;
{{ parseFloat "1e-400" }}{{ parseFloat "0x1p4" }}{{ parseFloat "+5" }}{{ parseInt "+5" }}<=>01655;;
{{ add 1 2 }} {{ 1 | add 2 }} {{ subtract 2 5 }} {{ multiply 2 3 }} {{ divide 2 10 }} {{ divide 3 10 }} {{ modulo 2 5 }} {{ minimum 2 5 }} {{ maximum 2 5 }}<=>3 3 3 6 5 3 1 2 5;;
{{ add 1.5 2 }} {{ subtract 1.5 2 }} {{ multiply 1.5 2 }} {{ divide 2.0 5 }} {{ divide 0.0 1 }} {{ minimum 1.5 1 }} {{ maximum 1.5 1 }} {{ add 1.0 2.0 }}<=>3.5 0.5 3 2.5 +Inf 1 1.5 3;;
{{ printf "%T %T %T %T" (add 1 2) (add 1.5 2) (minimum 1 2) (add (parseUint "1") (parseUint "2")) }}<=>int64 float64 int64 uint64;;
{{ divide 1 -7 }} {{ modulo 3 -7 }} {{ divide -2 7 }}<=>-7 -1 -3;;
{{ in "abc" "b" }}{{ in (split "," "a,b") "b" }}{{ in (parseJSON "[1,2]") 2.0 }}{{ in (parseJSON "[1,2]") 2 }}{{ contains "b" "abc" }}{{ split "," "a,b" | contains "c" }}<=>truetruetruefalsetruefalse;;
{{ $r := parseJSON `["a","b"]` }}{{ $l := split "," "a,b,c" }}{{ containsAll $r $l }}{{ containsAny $r $l }}{{ containsNone $r $l }}{{ containsNotAll $r $l }}<=>truetruefalsefalse;;
{{ $r := parseJSON `["a","x"]` }}{{ $l := split "," "a,b,c" }}{{ containsAll $r $l }}{{ containsAny $r $l }}{{ containsNone $r $l }}{{ containsNotAll $r $l }}<=>falsetruefalsetrue;;
{{ explodeMap (parseJSON `{"a/b":1,"a/c/d":2,"e":3,"f/":4}`) }}<=>map[a:map[b:1 c:map[d:2]] e:3 f:map[]];;
{{ mergeMap (parseJSON `{"a":1,"m":{"x":1}}`) (parseJSON `{"a":2,"b":3,"m":{"x":2,"y":3}}`) }}<=>map[a:1 b:3 m:map[x:1 y:3]];;
{{ mergeMapWithOverride (parseJSON `{"a":1,"m":{"x":1}}`) (parseJSON `{"a":2,"b":3,"m":{"x":2,"y":3}}`) }}<=>map[a:2 b:3 m:map[x:2 y:3]];;
{{ toJSON (parseJSON `{"b":[1,2.5,"<a&b>"],"a":null,"c":{}}`) }}|{{ toUnescapedJSON (parseJSON `{"b":"<a&b>"}`) }}<=>{"a":null,"b":[1,2.5,"\u003ca\u0026b\u003e"],"c":{}}|{"b":"<a&b>"};;
{{ toUnescapedJSONPretty (parseJSON `{"b":["<"]}`) }}<=>{
  "b": [
    "<"
  ]
};;
{{ toJSON "a\u2028\x01\x7f\"\\/ä" }}|{{ toJSON 1e21 }}|{{ toJSON 1e20 }}|{{ toJSON 0.000001 }}|{{ toJSON 0.0000001 }}|{{ toJSON nil }}|{{ toJSON 100000000.0 }}<=>"a\u2028\u0001\"\\/ä"|1e+21|100000000000000000000|0.000001|1e-7|null|100000000;;
{{ toJSON (splitToMap "," ":" "b:1,a:2") }}{{ toJSON (split "," "a") }}{{ toJSON "a\xffb" }}<=>{"a":"2","b":"1"}["a"]"a\ufffdb";;
{{ parseJSON `"\ud83d\ude00\u00e4\/\b"` | printf "%q" }}{{ parseJSON `"\ud83d"` | printf "%+q" }}<=>"😀ä/\b""\ufffd";;
{{ parseJSON `{"a":1,"a":2}` }}<=>map[a:2];;
{{ spew_sdump (parseJSON `{"foo":{"bar":true}}`) }}<=>(map[string]interface {}) (len=1) {
 (string) (len=3) "foo": (map[string]interface {}) (len=1) {
  (string) (len=3) "bar": (bool) true
 }
}
;;
{{ spew_sprintf "%v" (parseJSON `{"foo":{"bar":true}}`) }}|{{ spew_dump 1 }}|{{ spew_printf "%v" 1 }}<=>map[foo:map[bar:true]]||;;
{{ (split "," "a,b") | toJSON }}<=>["a","b"];;
{{ printf "%d %5d|%-5d|%05d|%+d|% d" 42 42 42 42 42 42 }}<=>42    42|42   |00042|+42| 42;;
{{ printf "%x %X %#x %o %#o %O %b %c %q %U %#U" 255 255 255 8 8 8 5 65 65 65 65 }}<=>ff FF 0xff 10 010 0o10 101 A 'A' U+0041 U+0041 'A';;
{{ printf "%s|%10s|%-10s|%.2s|%q|%x|%X|% x|%#x" "abc" "abc" "abc" "abc" "abc" "abc" "abc" "abc" "abc" }}<=>abc|       abc|abc       |ab|"abc"|616263|616263|61 62 63|0x616263;;
{{ printf "%v %v %v %v %v" 1 "a" true 1.5 nil }}<=>1 a true 1.5 <nil>;;
{{ printf "%t %5t|%v" true false true }}<=>true false|true;;
{{ printf "%f %.2f %8.3f|%-8.2f|%08.2f %+.1f" 3.14159 3.14159 3.14159 3.14159 3.14159 3.14159 }}<=>3.141590 3.14    3.142|3.14    |00003.14 +3.1;;
{{ printf "%e %E %g %G %.3g %.10g" 123456.789 123456.789 123456.789 1e-10 123456.789 123456.789 }}<=>1.234568e+05 1.234568E+05 123456.789 1E-10 1.23e+05 123456.789;;
{{ printf "%g %g %g %v" 100000.0 1000000.0 1e21 1e20 }}<=>100000 1e+06 1e+21 1e+20;;
{{ printf "%d" "a" }}<=>%!d(string=a);;
{{ printf "%s" 1 }}<=>%!s(int=1);;
{{ printf "%s" 1.5 }}<=>%!s(float64=1.5);;
{{ printf "%d" 1.5 }}<=>%!d(float64=1.5);;
{{ printf "%t" 1 }}<=>%!t(int=1);;
{{ printf "%d" }}<=>%!d(MISSING);;
{{ printf "%d %d" 1 }}<=>1 %!d(MISSING);;
{{ printf "%d" 1 2 }}<=>1%!(EXTRA int=2);;
{{ printf "%!" 1 }}<=>%!!(int=1);;
{{ printf "%"  }}<=>%!(NOVERB);;
{{ printf "%z" 1 }}<=>%!z(int=1);;
{{ printf "%z" "a" }}<=>%!z(string=a);;
{{ printf "%[2]d %[1]d" 1 2 }}<=>2 1;;
{{ printf "%[3]d" 1 }}<=>%!d(BADINDEX);;
{{ printf "%[x]d" 1 }}<=>%!d(BADINDEX);;
{{ printf "%*d|%-*d|" 5 1 5 2 }}<=>    1|2    |;;
{{ printf "%.*f" 2 3.14159 }}<=>3.14;;
{{ printf "%*d" "a" 1 }}<=>%!(BADWIDTH)1;;
{{ printf "%v" (parseJSON `{"a":[1,"b",null],"c":{}}`) }}<=>map[a:[1 b <nil>] c:map[]];;
{{ printf "%+v" (parseJSON `{"a":[1,"b",null]}`) }}<=>map[a:[1 b <nil>]];;
{{ printf "%#v" (parseJSON `{"a":[1,"b",null,true],"c":{}}`) }}<=>map[string]interface {}{"a":[]interface {}{1, "b", interface {}(nil), true}, "c":map[string]interface {}{}};;
{{ printf "%#v %#v %#v %#v" "a" 1 1.0 true }}<=>"a" 1 1 true;;
{{ printf "%#v" (split "," "a,b") }}<=>[]string{"a", "b"};;
{{ printf "%T %T %T %T %T %T" 1 "a" 1.5 true (parseJSON "{}") (split "," "a") }}<=>int string float64 bool map[string]interface {} []string;;
{{ printf "%T %T %T" nil (parseInt "1") (parseUint "1") }}<=><nil> int64 uint64;;
{{ printf "%s" (split "," "a,b") }}<=>[a b];;
{{ printf "%q" (split "," "a,b") }}<=>["a" "b"];;
{{ printf "%d" (parseJSON `[1,2]`) }}<=>[%!d(float64=1) %!d(float64=2)];;
{{ printf "%5v|" (split "," "a,b") }}<=>[    a     b]|;;
{{ printf "%x" (split "," "a,b") }}<=>[61 62];;
{{ printf "%%|%5%|" }}<=>%|%|;;
{{ printf "%q %+q %#q" "ä\n" "ä\n" "ä" }}<=>"ä\n" "\u00e4\n" `ä`;;
{{ printf "%q" "a\x00b\x7f\u200b\"'" }}<=>"a\x00b\x7f\u200b\"'";;
{{ printf "%c%c" 0x1F600 228 }}<=>😀ä;;
{{ printf "%U" 0x1F600 }}<=>U+1F600;;
{{ printf "%s" nil }}<=>%!s(<nil>);;
{{ printf "%d" nil }}<=>%!d(<nil>);;
{{ printf "%08d|%-08d|%+08d" -42 -42 42 }}<=>-0000042|-42     |+0000042;;
{{ printf "%.3d|%8.3d|%.0d|" 5 5 0 }}<=>005|     005||;;
{{ printf "%x" -255 }}<=>-ff;;
{{ printf "%6.2f%%" 99.5 }}<=> 99.50%;;
{{ printf "%v" (parseFloat "NaN") }}<=>NaN;;
{{ printf "%5.1f|%05.1f" (parseFloat "Inf") (parseFloat "-Inf") }}<=> +Inf| -Inf;;
{{ printf "%v %d" (parseInt "9223372036854775807") (parseUint "18446744073709551615") }}<=>9223372036854775807 18446744073709551615;;
{{ printf "%s and %s" "one" }}<=>one and %!s(MISSING);;
{{ printf "%-5s|%5s|" "ä" "ä" }}<=>ä    |    ä|;;
{{ printf "%.1s" "äb" }}<=>ä;;
{{ printf "%3c|%-3c|" 65 65 }}<=>  A|A  |;;
{{ printf "%s %v" true false }}<=>%!s(bool=true) false;;
{{ printf "%5t|%-7t|" true false }}<=> true|false  |;;
{{ printf "%p" "a" }}<=>%!p(string=a);;
{{ printf "%w" "a" }}<=>%!w(string=a);;
{{ printf "%.f" 2.5 }}<=>2;;
{{ printf "%.0f %.0f" 0.5 1.5 }}<=>0 2;;
{{ printf "%#g %#.3g" 1.0 2.0 }}<=>1.00000 2.00;;
{{ printf "%v %v" (parseInt "5") 'a' }}<=>5 97;;
{{ printf "no verbs" 1 }}<=>no verbs%!(EXTRA int=1);;
{{ sprig_upper "a" }}{{ sprig_lower "A" }}{{ sprig_title "hello wORLD it's a-b a_b" }}{{ sprig_untitle "Hello World" }}{{ sprig_swapcase "aBc Def" }}<=>AaHello WORLD It'S A-B A_bhello worldAbC dEF;;
{{ sprig_trim " a " }}{{ sprig_trimAll "$" "$a$" }}{{ sprig_trimPrefix "a" "ab" }}{{ sprig_trimSuffix "b" "ab" }}{{ sprig_nospace "a b  c" }}{{ sprig_initials "First Try" }}<=>aabaabcFT;;
{{ sprig_trunc 3 "abcdef" }}{{ sprig_trunc -2 "abcdef" }}{{ sprig_substr 1 3 "abcdef" }}{{ sprig_substr -1 3 "abcdef" }}{{ sprig_substr 2 -1 "abcdef" }}{{ sprig_abbrev 5 "hello world" }}<=>abcefbcabccdefhe...;;
{{ sprig_repeat 3 "ab" }}{{ sprig_indent 2 "a\nb" }}{{ sprig_nindent 2 "a\nb" }}{{ sprig_replace "a" "b" "banana" }}{{ sprig_plural "one" "many" 1 }}{{ sprig_plural "one" "many" 2 }}<=>ababab  a
  b
  a
  bbbnbnbonemany;;
{{ sprig_contains "b" "abc" }}{{ sprig_hasPrefix "a" "abc" }}{{ sprig_hasSuffix "a" "abc" }}<=>truetruefalse;;
{{ sprig_quote "a" 1 nil "b\"c" }}|{{ sprig_squote "a" 1 nil }}|{{ sprig_cat "a" 1 nil true }}|{{ sprig_toString 1.5 }}<=>"a" "1" "b\"c"|'a' '1'|a 1 true|1.5;;
{{ sprig_split "$" "foo$bar" }}{{ (sprig_split "$" "foo$bar")._1 }}{{ sprig_splitn "$" 2 "a$b$c" }}{{ sprig_splitList "$" "a$b" }}{{ sprig_join "-" (sprig_list 1 "a" nil true) }}<=>map[_0:foo _1:bar]barmap[_0:a _1:b$c][a b]1-a-true;;
{{ sprig_b64enc "hi" }}{{ sprig_b64dec "aGk=" }}{{ sprig_b64dec "x" }}{{ sprig_sha1sum "a" }}{{ sprig_sha256sum "a" }}<=>aGk=hiillegal base64 data at input byte 086f7e437faa5a7fce15d1ddcb9eaeaea377667b8ca978112ca1bbdcafac231b39a23dc4da786eff8147c4e72b9807785afee48bb;;
{{ sprig_snakecase "FirstName HTTPServer NoHTTPS GO_PATH http2xx Bld4Floor3rd" }}<=>first_name_http_server_no_https_go_path_http_2xx_bld4_floor_3rd;;
{{ sprig_kebabcase "FirstName" }}{{ sprig_camelcase "http_server" }}{{ sprig_camelcase "GOLANG_IS_GREAT" }}{{ sprig_camelcase "some words" }}{{ sprig_camelcase "noHTTPS_x" }}<=>first-nameHttpServerGolangIsGreatSomeWordsNoHTTPSX;;
{{ sprig_wrap 10 "the quick brown fox jumps" }}|{{ sprig_wrapWith 5 "\t" "Hello World abcdefghij" }}<=>the quick
brown fox
jumps|Hello	World	abcde	fghij;;
{{ sprig_list 1 2 3 | sprig_first }}{{ sprig_last (sprig_list 1 2 3) }}{{ sprig_rest (sprig_list 1 2 3) }}{{ sprig_initial (sprig_list 1 2 3) }}{{ sprig_reverse (sprig_list 1 2 3) }}<=>13[2 3][1 2][3 2 1];;
{{ sprig_append (sprig_list 1 2) 3 }}{{ sprig_prepend (sprig_list 1 2) 0 }}{{ sprig_concat (sprig_list 1) (sprig_list 2 3) }}{{ sprig_uniq (sprig_list 1 1 2) }}{{ sprig_without (sprig_list 1 2 3) 1 3 }}{{ sprig_has 2 (sprig_list 1 2) }}{{ sprig_compact (sprig_list 1 0 "" "a") }}<=>[1 2 3][0 1 2][1 2 3][1 2][2]true[1 a];;
{{ sprig_slice (sprig_list 1 2 3 4) 1 3 }}{{ sprig_chunk 2 (sprig_list 1 2 3) }}{{ sprig_sortAlpha (sprig_list "c" "a" 1) }}{{ sprig_toStrings (sprig_list 1 2) }}{{ sprig_until 3 }}{{ sprig_untilStep 0 10 4 }}{{ sprig_until -2 }}{{ sprig_seq 3 }}|{{ sprig_seq 0 2 6 }}|{{ sprig_seq 3 1 }}<=>[2 3][[1 2] [3]][1 a c][1 2][0 1 2][0 4 8][0 -1]1 2 3|0 2 4 6|3 2 1;;
{{ $d := sprig_dict "a" 1 "b" "x" }}{{ $_ := sprig_set $d "c" true }}{{ $d }}{{ $_ := sprig_unset $d "a" }}{{ $d }}{{ sprig_hasKey $d "b" }}{{ sprig_get $d "zz" }}{{ sprig_get $d "b" }}<=>map[a:1 b:x c:true]map[b:x c:true]truex;;
{{ $d := sprig_dict "a" 1 "b" "x" }}{{ sprig_pick $d "a" }}{{ sprig_omit $d "a" }}{{ sprig_pluck "a" $d $d }}{{ sprig_keys $d | sprig_sortAlpha }}{{ sprig_dig "a" "b" "def" (sprig_dict "a" (sprig_dict "b" 5)) }}{{ sprig_dig "a" "z" "def" (sprig_dict "a" (sprig_dict "b" 5)) }}<=>map[a:1]map[b:x][1 1][a b]5def;;
{{ sprig_merge (sprig_dict "a" 1) (sprig_dict "a" 2 "b" 3) }}{{ sprig_mergeOverwrite (sprig_dict "a" 1) (sprig_dict "a" 2 "b" 3) }}<=>map[a:1 b:3]map[a:2 b:3];;
{{ sprig_default "d" "" }}{{ sprig_default "d" "x" }}{{ "" | sprig_default "d" }}{{ sprig_coalesce "" 0 "z" }}{{ sprig_empty "" }}{{ sprig_ternary "a" "b" true }}{{ false | sprig_ternary "a" "b" }}{{ sprig_all 1 "" }}{{ sprig_any 1 "" }}<=>dxdztrueabfalsetrue;;
{{ sprig_add 1 2 3 }}{{ sprig_add "1" 2.7 }}{{ sprig_sub 5 2 }}{{ sprig_mul 2 3 4 }}{{ sprig_div 7 2 }}{{ sprig_mod 7 2 }}{{ sprig_max 1 5 3 }}{{ sprig_min 4 2 3 }}{{ sprig_add1 1 }}{{ sprig_floor 1.7 }}{{ sprig_ceil 1.2 }}{{ sprig_round 1.2345 2 }}<=>6332431522121.23;;
{{ sprig_addf 0.1 0.2 }} {{ sprig_subf 1.5 0.2 }} {{ sprig_mulf 1.1 1.1 }} {{ sprig_divf 10 4 }} {{ sprig_int "12" }} {{ sprig_int64 "0x10" }} {{ sprig_float64 "1.5" }} {{ sprig_atoi "x" }} {{ sprig_int 3.9 }} {{ sprig_int "3.0" }} {{ sprig_toDecimal "0777" }}<=>0.3 1.3 1.21 2.5 12 16 1.5 0 3 3 511;;
{{ sprig_typeOf 1 }} {{ sprig_typeOf (sprig_list) }} {{ sprig_kindOf (sprig_dict) }} {{ sprig_kindIs "string" "a" }} {{ sprig_typeIs "int" 1 }} {{ sprig_deepEqual (sprig_list 1) (sprig_list 1) }} {{ sprig_kindOf nil }}<=>int []interface {} map true true true invalid;;
{{ sprig_toJson (sprig_dict "a" "<") }}{{ sprig_toRawJson (sprig_dict "a" "<") }}{{ sprig_toPrettyJson (sprig_dict "a" 1) }}{{ (sprig_fromJson `{"a":5}`).a }}<=>{"a":"\u003c"}{"a":"<"}{
  "a": 1
}5;;
{{ sprig_regexMatch "a+" "baa" }}{{ sprig_regexFind "a+" "baa" }}{{ sprig_regexFindAll "a" "banana" -1 }}{{ sprig_regexFindAll "a" "banana" 2 }}{{ sprig_regexReplaceAll "a(x*)b" "-ab-axxb-" "${1}W" }}{{ sprig_regexReplaceAllLiteral "a(x*)b" "-ab-axxb-" "${1}" }}{{ sprig_regexSplit "z+" "pizza" -1 }}{{ sprig_regexSplit "" "abc" 2 }}{{ sprig_regexQuoteMeta "1.2" }}<=>trueaa[a a a][a a]-W-xxW--${1}-${1}-[pi a][a bc]1\.2;;
{{ sprig_base "/a/b.txt" }} {{ sprig_dir "/a/b.txt" }} {{ sprig_ext "/a/b.txt" }} {{ sprig_clean "/a/../b//c/." }} {{ sprig_isAbs "/a" }} {{ sprig_base "" }} {{ sprig_dir "a" }} {{ sprig_clean "../a/../.." }} {{ sprig_osBase "/x/y" }}<=>b.txt /a .txt /b/c true . . ../.. y;;
{{ sprig_indent 3.0 "a" }}<=>   a;;
{{ toTOML (parseJSON `{"b":1,"a":"x","d":true,"e":1.5,"n":null}`) }}<=>a = "x"
b = 1.0
d = true
e = 1.5;;
{{ toTOML (parseJSON `{"a b":1,"c.d":2,"e":{"f g":{"h":1}},"":1}`) }}<=>"" = 1.0
"a b" = 1.0
"c.d" = 2.0

[e]
  [e."f g"]
    h = 1.0;;
{{ toTOML (parseJSON `{"a":"q\"\\\n\t\u0001ä"}`) }}<=>a = "q\"\\\n\t\u0001ä";;
{{ toTOML (parseJSON `{"e":{},"el":[]}`) }}<=>el = []

[e];;
{{ toTOML (parseJSON `{"m":[[1,2],["a"]],"mix":[1,{"a":1,"b":{"c":2}}]}`) }}<=>m = [[1.0, 2.0], ["a"]]
mix = [1.0, {a = 1.0, b = {c = 2.0}}];;
{{ toTOML (parseJSON `{"big":1e21,"small":0.0000001}`) }}<=>big = 1000000000000000000000.0
small = 0.0000001;;
{{ toTOML (parseJSON `{"a":{"x":1},"b":{"y":{"z":2}}}`) }}<=>[a]
  x = 1.0

[b]
  [b.y]
    z = 2.0;;
{{ parseYAML `a: 1` | printf "%#v" }}<=>map[interface {}]interface {}{"a":1};;
{{ parseYAML `a: yes
b: off
c: ~
d: null
e:
f: "yes"` | printf "%#v" }}<=>map[interface {}]interface {}{"a":true, "b":false, "c":interface {}(nil), "d":interface {}(nil), "e":interface {}(nil), "f":"yes"};;
{{ parseYAML `- 1
- two
- 3.5
- [a, b]
- {x: y}` | printf "%#v" }}<=>[]interface {}{1, "two", 3.5, []interface {}{"a", "b"}, map[interface {}]interface {}{"x":true}};;
{{ parseYAML `a: 010
b: 0x1f
c: 0b11
d: 1_000
e: 0o17
f: -5
g: +5` | printf "%#v" }}<=>map[interface {}]interface {}{"a":8, "b":31, "c":3, "d":1000, "e":15, "f":-5, "g":5};;
{{ parseYAML `a: 1.5
b: .5
c: 1e3
d: .inf
e: -.inf
f: 1.
g: .e5` | printf "%#v" }}<=>map[interface {}]interface {}{"a":1.5, "b":0.5, "c":1000, "d":+Inf, "e":-Inf, "f":1, "g":".e5"};;
{{ parseYAML `a: 2001-12-14
b: 2001-12-14T21:59:43Z
c: 12:30:45` | printf "%#v" }}<=>map[interface {}]interface {}{"a":"2001-12-14", "b":"2001-12-14T21:59:43Z", "c":"12:30:45"};;
{{ parseYAML `1: a
true: b
x: c` | printf "%#v" }}<=>map[interface {}]interface {}{"x":"c", 1:"a", true:"b"};;
{{ parseYAML `x: &a {k: v}
y: *a` | printf "%#v" }}<=>map[interface {}]interface {}{"x":map[interface {}]interface {}{"k":"v"}, true:map[interface {}]interface {}{"k":"v"}};;
{{ parseYAML `base: &b {k: 1, l: 2}
z:
  <<: *b
  k: 3` | printf "%#v" }}<=>map[interface {}]interface {}{"base":map[interface {}]interface {}{"k":1, "l":2}, "z":map[interface {}]interface {}{"k":3, "l":2}};;
{{ parseYAML `a: !!str 12
b: !!int "3"
c: !!float 3
d: !!binary aGk=` | printf "%#v" }}<=>map[interface {}]interface {}{"a":"12", "b":3, "c":3, "d":"hi"};;
{{ parseYAML `"just text"` | printf "%#v" }}<=>"just text";;
{{ parseYAML `12` | printf "%#v" }}<=>12;;
{{ parseYAML `a: "x\ty\u00e4"
b: 'it''s'` | printf "%#v" }}<=>map[interface {}]interface {}{"a":"x\tyä", "b":"it's"};;
{{ parseYAML `a: y
b: n
c: Y
d: on` | printf "%#v" }}<=>map[interface {}]interface {}{"a":true, "b":false, "c":true, "d":true};;
{{ parseYAML `a: 1
a: 2` | printf "%#v" }}<=>map[interface {}]interface {}{"a":2};;
{{ parseYAML `# only a comment` | printf "%#v" }}<=><nil>;;
{{ parseYAML `a: one two  three
b: x#y
c: x # comment` | printf "%#v" }}<=>map[interface {}]interface {}{"a":"one two  three", "b":"x#y", "c":"x"};;
{{ toYAML (parseJSON `{"b":1,"a":"x","c":null,"d":true,"e":1.5,"f":1e21,"g":100000000}`) }}<=>a: x
b: 1
c: null
d: true
e: 1.5
f: 1e+21
g: 1e+08;;
{{ toYAML (parseJSON `[{"a":1,"b":2},{"c":[{"d":1}]}]`) }}<=>- a: 1
  b: 2
- c:
  - d: 1;;
{{ toYAML (parseJSON `"top"`) }}<=>top;;
{{ toYAML (parseJSON `"top\nlines"`) }}<=>|-
  top
  lines;;
{{ toYAML (parseJSON `[1,2]`) }}<=>- 1
- 2;;
{{ toYAML (parseJSON `5`) }}<=>5;;
{{ toYAML (parseJSON `null`) }}<=>null;;
{{ toYAML (parseJSON `{"long":"aaaaaaaaaa bbbbbbbbbb cccccccccc dddddddddd eeeeeeeeee ffffffffff gggggggggg hhhhhhhhhh iiiiiiiiii jjjjjjjjjj kkkkkkkkkk"}`) }}<=>long: aaaaaaaaaa bbbbbbbbbb cccccccccc dddddddddd eeeeeeeeee ffffffffff gggggggggg
  hhhhhhhhhh iiiiiiiiii jjjjjjjjjj kkkkkkkkkk;;
{{ toYAML (parseJSON `{"q":"'aaaaaaaaa bbbbbbbbbb cccccccccc dddddddddd eeeeeeeeee ffffffffff gggggggggg hhhhhhhhhh iiiiiiiiii jjjjjjjjjj kkkkkkkkkk"}`) }}<=>q: '''aaaaaaaaa bbbbbbbbbb cccccccccc dddddddddd eeeeeeeeee ffffffffff gggggggggg
  hhhhhhhhhh iiiiiiiiii jjjjjjjjjj kkkkkkkkkk';;
{{ toYAML (parseJSON `{"q":["\taaaaaaaaa bbbbbbbbbb cccccccccc dddddddddd eeeeeeeeee ffffffffff gggggggggg hhhhhhhhhh iiiiiiiiii  jjjjjjjjjj kkkkkkkkkk"]}`) }}<=>q:
- "\taaaaaaaaa bbbbbbbbbb cccccccccc dddddddddd eeeeeeeeee ffffffffff gggggggggg hhhhhhhhhh
  iiiiiiiiii  jjjjjjjjjj kkkkkkkkkk";;
{{ toYAML (parseJSON `{"<<":"<<","=":"="}`) }}<=><<: <<
=: =;;
{{ html "<a href='x'>&\"" | trimSuffix ";" }}<=>&lt;a href=&#39;x&#39;&gt;&amp;&#34;;
{{ parseJSON `{"b":[],"a":[1,{"x":"<"}]}` | toJSONPretty | replaceAll "\n" "|" }}<=>{|  "a": [|    1,|    {|      "x": "\u003c"|    }|  ],|  "b": []|};;
{{ sprig_abbrevboth 5 10 "1234 5678 9123" }} {{ sprig_trimall "$" "$a" }} {{ sprig_adler32sum "hello" }} {{ sprig_sha512sum "a" | sprig_trunc 16 }}<=>...5678... a 103547413 1f40fc92da241694;;
{{ sprig_b32enc "f" }} {{ sprig_b32enc "foob" }} {{ sprig_b32enc "foobar" }} {{ sprig_b32dec "MZXW6YTBOI======" }} {{ sprig_b32dec "MZ1W6YTB" }}<=>MY====== MZXW6YQ= MZXW6YTBOI====== foobar illegal base32 data at input byte 2;;
{{ sprig_biggest 1 2 }} {{ sprig_maxf 1 2.5 }} {{ sprig_minf 1 0.5 }} {{ sprig_add1f 1.5 }} {{ sprig_round 2.4 0 0.3 }} {{ sprig_untilStep 5 0 -2 }}<=>2 2.5 0.5 2.5 3 [5 3 1];;
{{ $d := sprig_dict "a" 1 }}{{ $c := sprig_deepCopy $d }}{{ $_ := sprig_set $c "a" 2 }}{{ $d }}{{ $c }}{{ sprig_values $c }}{{ sprig_push (sprig_tuple 1) 2 }}<=>map[a:1]map[a:2][2][1 2];;
{{ sprig_duration "95" }} {{ sprig_durationRound "2h10m" }} {{ sprig_durationRound "2400h" }} {{ sprig_durationRound "-90s" }} {{ sprig_durationRound "9000h" }}<=>1m35s 2h 3mo 1m 1y;;
{{ sprig_toDate "2006-01-02" "2017-12-31" }} {{ sprig_toDate "2006-01-02" "2017-02-30" }}<=>2017-12-31 00:00:00 +0000 UTC 0001-01-01 00:00:00 +0000 UTC;;
{{ sprig_mustToDate "2006-01-02T15:04:05Z07:00" "2020-02-29T23:30:05.25+05:30" | sprig_unixEpoch }}<=>1582999205;;
{{ (sprig_mustToDate "Mon Jan _2 3:04PM 06" "Tue Mar  5 12:07AM 68").Format "2006-01-02 15:04" }} {{ (sprig_toDate "January 2, 2006" "May 17, 1999").Weekday }}<=>2068-03-05 00:07 Monday;;
{{ with sprig_toDate "2006-01-02 15:04:05" "2021-03-04 17:06:07.25" }}{{ .Year }} {{ .Month }} {{ .Day }} {{ .Hour }} {{ .Minute }} {{ .Second }} {{ .YearDay }} {{ toJSON . }} {{ .Format "Mon Jan _2 002 3:4:5.000PM 03 1/2/06 MST -07:00" }}{{ end }}<=>2021 March 4 17 6 7 63 "2021-03-04T17:06:07.25Z" Thu Mar  4 063 5:6:7.250PM 05 3/4/21 UTC +00:00;;
{{ sprig_toDate "2006-01-02" "2020-01-01" | sprig_mustDateModify "-1.5h" }} {{ timestamp "unix" | parseInt | sprig_ago }} {{ timestamp | len }}<=>2019-12-31 22:30:00 +0000 UTC 0s 20;;
{{ sprig_urlParse "https://ann:p%40ss@home.test:8443/a%20b/c?x=1#top%21" }}<=>map[fragment:top! host:home.test:8443 hostname:home.test opaque: path:/a b/c query:x=1 scheme:https userinfo:ann:p%40ss];;
{{ (sprig_urlParse "HTTP://[::1]:80").hostname }} {{ (sprig_urlParse "mailto:ann@home.test").opaque }}<=>::1 ann@home.test;;
{{ sprig_urlJoin (sprig_dict "scheme" "https" "host" "h:1" "path" "a b?" "query" "x=1" "fragment" "f g" "userinfo" "u:p%40") }} {{ sprig_urlJoin (sprig_dict "path" "a:b") }}<=>https://u:p%40@h:1/a%20b%3F?x=1#f%20g ./a:b;;
{{ with sprig_semver "v1.2.3-rc.1+b5" }}{{ . }} {{ .Major }} {{ .Minor }} {{ .Patch }} {{ .Prerelease }} {{ .Metadata }} {{ .Original }} {{ .IncMajor }} {{ .IncMinor }} {{ .IncPatch }} {{ .IncPatch.IncPatch }}{{ end }}<=>1.2.3-rc.1+b5 1 2 3 rc.1 b5 v1.2.3-rc.1+b5 2.0.0 1.3.0 1.2.3 1.2.4;;
{{ $a := sprig_semver "1.0.0-alpha.2" }}{{ range split " " "1.0.0-alpha 1.0.0-alpha.10 1.0.0-alpha.beta 1.0.0-alpha.2+x 1.0.0" }}{{ $a.Compare (sprig_semver .) }},{{ end }}<=>1,-1,-1,0,-1,;;
{{ range $c := split ";" "1.2.3;1.x;!=1.2.3;~1.2.3;>1.2;<=1.2;^1.2.3;^0.2.3;>=1.2.0-0;1.2 - 1.2.5;>= 1.2, < 1.3 || 2.x" }}{{ range split " " "0.2.9 1.2.0 1.2.3 1.2.9 1.3.0 2.0.0 1.2.4-rc" }}{{ if sprig_semverCompare $c . }}y{{ else }}n{{ end }}{{ end }} {{ end }}<=>nnynnnn nyyyynn yynyyyn nnyynnn nnnnyyn yyyynnn nnyyynn ynnnnnn nyyyyyy nyynnnn nyyynyn ;;
{{ sprig_encryptAES "key" "sixteen letters!" | sprig_decryptAES "key" }} {{ sprig_decryptAES "secretkey" "30tEfhuJSVRhpG97XCuWgz2okj7L8vQ1s6V9zVUPeDQ=" }}<=>sixteen letters! plaintext;;
{{ sprig_randInt 7 8 }} {{ sprig_shuffle "abc" | split "" | sprig_sortAlpha }} {{ eq (sprig_randInt 0 1000000000000) (sprig_randInt 0 1000000000000) }}<=>7 [a b c] false;;
{{ $k := sprig_genPrivateKey "ecdsa" }}{{ $ca := sprig_genCAWithKey "ca" 1 $k }}{{ with sprig_genSignedCertWithKey "web" (sprig_list "10.0.0.1") (sprig_list "web.test") 1 $ca $k }}{{ eq .Key $k }} {{ eq .Cert $ca.Cert }} {{ eq (sprig_buildCustomCert (base64Encode .Cert) (base64Encode .Key)).Cert .Cert }}{{ end }}<=>true false true;;
{{ toUpper "éāĺάжё" }} {{ toLower "ÉĀĹΆЖЁ" }}<=>ÉĀĹΆЖЁ éāĺάжё;;
{{ sprig_deepEqual (sprig_dict "a" 1) (sprig_dict "a" 1) }} {{ sprig_deepEqual (sprig_dict "a" 1) (sprig_dict "a" 2) }} {{ sprig_deepCopy (sprig_list 1 (sprig_list 2)) }}<=>true false [1 [2]];;
{{ toJSON (sprig_list true false (parseUint "7") -1) }} {{ printf "%*d|" -3 1 }}<=>[true,false,7,-1] 1  |;;
{{ toTOML (sprig_dict "n" 1 "l" (sprig_list (sprig_dict "a" 1) (sprig_dict "a" 2))) | replaceAll "\n" "|" }}<=>n = 1||[[l]]|  a = 1||[[l]]|  a = 2;;
{{ (parseYAML "a: &a {k: 1}\nb: &b {k: 2, l: 2}\nc: {<<: [*a, *b]}").c }} {{ toYAML (sprig_dict "a10" 1 "a2" 1) | replaceAll "\n" "|" }}<=>map[k:1 l:2] a2: 1|a10: 1;;
