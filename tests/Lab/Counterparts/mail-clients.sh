# For MailLoginTests: mail-clients.sh USER PASSWORD reads the message "hello" with each client, by STARTTLS and by implicit TLS.
# It prints the name of each client that has succeeded.
set -eu
user=$1 password=$2 host=mail.example.com ca=$SSL_CERT_FILE
mkdir "clients-$user"
cd "clients-$user"
quoted=$(printf %s "$password" | sed 's/[\\"]/\\&/g')

found() { grep -rq 'Subject: hello' "$1" && rm -r "$1"; }

use_curl() {
    for mechanism in PLAIN LOGIN; do
        for url in "imap://$host/INBOX;UID=1" "imaps://$host/INBOX;UID=1" "pop3://$host/1" "pop3s://$host/1"; do
            curl -fsS --max-time 60 --ssl-reqd --login-options "AUTH=$mechanism" -u "$user:$password" -o out "$url"
            found out
        done
    done
}

use_mutt() {
    cat >muttrc <<END
set imap_user="$user" imap_pass="$quoted" pop_user="$user" pop_pass="$quoted" ssl_force_tls=yes ssl_ca_certificates_file="$ca"
set confirmcreate=no confirmappend=no quit=yes move=no sleep_time=0 folder=.
push "<copy-message><kill-line>out<enter><exit>"
END
    for scheme in imap imaps pop pops; do
        TERM=vt100 timeout 60 script -qec "mutt -n -F muttrc -f $scheme://$host/" mutt.log >/dev/null </dev/null
        found out
    done
}

use_mbsync() {
    for tls in STARTTLS IMAPS; do
        mkdir out
        cat >mbsyncrc <<END
IMAPStore far
Host $host
User $user
Pass "$quoted"
SSLType $tls
CertificateFile $ca

MaildirStore near
Inbox $PWD/out/inbox

Channel mail
Far :far:
Near :near:
Create Near
Sync Pull
SyncState *
END
        timeout 60 mbsync -q -c mbsyncrc mail
        found out
    done
}

use_fetchmail() {
    escaped=$(printf %s "$quoted" | sed 's/"/x22/g')
    for protocol in imap pop3; do
        for tls in 'sslproto tls1.2+' ssl; do
            printf '%s\n' "poll $host protocol $protocol user $user password \"$escaped\" $tls sslcertfile $ca" \
                "keep fetchall mda \"cat >$PWD/out\"" >fetchmailrc
            chmod 600 fetchmailrc
            FETCHMAILHOME=$PWD timeout 60 fetchmail --silent --fetchmailrc fetchmailrc --pidfile "$PWD/pid"
            found out
        done
    done
}

use_roundcube() {
    cp /etc/roundcube/defaults.inc.php /etc/roundcube/mimetypes.php .
    cat >config.inc.php <<END
<?php
\$config = ['db_dsnw' => 'sqlite:///$PWD/db', 'imap_host' => 'tls://$host:143', 'temp_dir' => '$PWD', 'log_dir' => '$PWD',
    'imap_conn_options' => ['ssl' => ['cafile' => '$ca']]];
END
    ROUNDCUBE_CONFIG_DIR=$PWD php -S 127.0.0.1:8000 -t /usr/share/roundcube >php.log 2>&1 &
    trap "kill $!" EXIT
    browse() { curl -fsS --max-time 60 --retry 30 --retry-delay 1 --retry-connrefused -b cookies -c cookies "$@"; }
    token=$(browse http://127.0.0.1:8000/ | sed -n 's/.*name="_token" value="\([^"]*\)".*/\1/p' | head -n 1)
    browse -d "_token=$token&_task=login&_action=login&_user=$user" --data-urlencode "_pass=$password" http://127.0.0.1:8000/
    browse -o out 'http://127.0.0.1:8000/?_task=mail&_action=viewsource&_mbox=INBOX&_uid=1'
    found out
}

for client in curl mutt mbsync fetchmail roundcube; do
    "use_$client" >&2
    echo "$client"
done
