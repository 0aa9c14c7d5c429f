# S3-compatible storage for the test cluster: S3Proxy on this machine, with files in a folder. It checks signatures.

s3_server=''

s3_up() { # sets S3_URL, S3_KEY_ID, S3_SECRET
  local jar=services/lib/server/target/tools/s3proxy-jar-with-dependencies.jar address port
  [ -f "$jar" ] || mvn -q -B -ntp -Dquick generate-test-resources -pl services/lib/server -am || die "no S3Proxy"
  address=$(k get endpoints kubernetes -o 'jsonpath={.subsets[0].addresses[0].ip}') # this machine, as pods see it
  mkdir -p "$work/s3/backups"
  printf '%s\n' "s3proxy.endpoint=http://$address:0" s3proxy.authorization=aws-v4 s3proxy.identity=drill s3proxy.credential=secret \
    jclouds.provider=filesystem-nio2 jclouds.identity=x jclouds.credential=x "jclouds.filesystem.basedir=$work/s3" > "$work/s3.properties"
  "${JAVA_HOME:-$(bin/find-jdk)}/bin/java" -jar "$jar" --properties "$work/s3.properties" > "$work/s3.log" 2>&1 &
  s3_server=$!
  eventually 60 "S3Proxy listens" grep -q "Started ServerConnector" "$work/s3.log"
  port=$(sed -n "s/.*Started ServerConnector.*{$address:\([0-9]*\)}.*/\1/p" "$work/s3.log")
  S3_URL=http://$address:$port/backups/drill S3_KEY_ID=drill S3_SECRET=secret
}

s3_down() {
  kill "$s3_server"
  s3_server=''
  unset S3_URL
}
