import {spawn} from 'node:child_process';
import {once} from 'node:events';
import {createInterface} from 'node:readline';
import {preparePrograms} from './drivers.ts';

// Four applications with the default settings and the usual pool of their drivers. They prepare their statement, and never try again. Each has five
// workers that write ten rows a second. They print `ID MILLISECONDS` for a commit, and `ID error TEXT` otherwise.

const js = `
import pg from 'pg';
const pool = new pg.Pool({ssl: {rejectUnauthorized: false}}).on('error', error => console.log('idle error', error.message));
for (const worker of [0, 1, 2, 3, 4]) (async () => {
  for (let count = 0; ; count++) {
    const [id, began] = [['js', process.pid, worker, count].join('-'), Date.now()];
    await pool.query({name: 'write', text: 'insert into writes values ($1)', values: [id]})
      .then(() => console.log(id, Date.now() - began), error => console.log(id, 'error', error.message));
    await new Promise(resolve => setTimeout(resolve, Math.max(0, began + 100 - Date.now())));
  }
})();`;

const python = `
import itertools, os, threading, time
from psycopg_pool import ConnectionPool
pool = ConnectionPool(open=True)
def work(worker):
    for count in itertools.count():
        id, began = f'python-{os.getpid()}-{worker}-{count}', time.time()
        try:
            with pool.connection() as connection:
                connection.execute('insert into writes values (%s)', [id])
            result = round((time.time() - began) * 1000)
        except Exception as error:
            result = f'error {error!r}'
        os.write(1, f'{id} {result}\\n'.encode())
        time.sleep(max(0, began + 0.1 - time.time()))
for worker in range(5):
    threading.Thread(target=work, args=[worker]).start()`;

const go = `package main

import (
	"context"
	"fmt"
	"os"
	"time"

	"github.com/jackc/pgx/v5/pgxpool"
)

func main() {
	pool, err := pgxpool.New(context.Background(), "")
	if err != nil {
		panic(err)
	}
	for worker := 0; worker < 5; worker++ {
		go func(worker int) {
			for count := 0; ; count++ {
				id, began := fmt.Sprintf("go-%d-%d-%d", os.Getpid(), worker, count), time.Now()
				if _, err := pool.Exec(context.Background(), "insert into writes values ($1)", id); err != nil {
					fmt.Printf("%s error %q\\n", id, err)
				} else {
					fmt.Println(id, time.Since(began).Milliseconds())
				}
				time.Sleep(100*time.Millisecond - time.Since(began))
			}
		}(worker)
	}
	select {}
}`;

const java = `
import com.zaxxer.hikari.HikariDataSource;
import java.util.concurrent.locks.LockSupport;

public class Writer {
  public static void main(String[] words) {
    var env = System.getenv();
    var pool = new HikariDataSource();
    pool.setJdbcUrl("jdbc:postgresql://" + env.get("PGHOST") + ":" + env.get("PGPORT") + "/" + env.get("PGDATABASE"));
    pool.setUsername(env.get("PGUSER"));
    pool.setPassword(env.get("PGPASSWORD"));
    for (int worker = 0; worker < 5; worker++) {
      var name = "java-" + ProcessHandle.current().pid() + "-" + worker + "-";
      new Thread(() -> {
        for (int count = 0; ; count++) {
          long began = System.currentTimeMillis();
          try (var connection = pool.getConnection(); var insert = connection.prepareStatement("insert into writes values (?)")) {
            connection.setAutoCommit(false);
            insert.setString(1, name + count);
            insert.executeUpdate();
            connection.commit();
            System.out.println(name + count + " " + (System.currentTimeMillis() - began));
          } catch (Exception error) {
            System.out.println(name + count + " error " + error.toString().replace('\\n', ' '));
          }
          LockSupport.parkUntil(began + 100);
        }
      }).start();
    }
  }
}`;

/** The table has no key, so that a row that is written twice shows. */
export const writesTable = 'create table if not exists writes (id text)';

type Login = {port: number; user: string; password: string; database: string};

/** Starts the four applications, which take the addresses in turn. */
export async function startWriters(addresses: readonly string[], {port, user, password, database}: Login) {
  const commands = Object.entries(await preparePrograms('Writer', {js, python, go, java}));
  const committed: string[] = [];
  const errors: string[] = [];
  const lastAt = new Map<string, number>();
  let longestMs = 0;
  const programs = commands.map(([language, argv], index) => {
    const login = {PGPORT: `${port}`, PGUSER: user, PGPASSWORD: password, PGDATABASE: database};
    const env = {...process.env, ...login, PGHOST: addresses[index % addresses.length]};
    const program = spawn('setpriv', ['--pdeathsig', 'KILL', ...argv], {env, stdio: ['ignore', 'pipe', 'inherit']});
    createInterface({input: program.stdout}).on('line', line => {
      const [id = '', result] = line.split(' ');
      if (result === 'error') return void errors.push(line);
      committed.push(id);
      const now = performance.now();
      longestMs = Math.max(longestMs, Number(result), now - (lastAt.get(language) ?? now));
      lastAt.set(language, now);
    });
    return {program, closed: once(program, 'close')};
  });
  return {
    committed,
    errors,
    /** How many of the four have committed since this time of `performance.now`. */
    writingSince: (time: number) => [...lastAt.values()].filter(at => at > time).length,
    /** The longest transaction since the last call, or the longest time in which a driver has committed nothing, in milliseconds. */
    takeLongest() {
      const longest = Math.round(longestMs);
      longestMs = 0;
      return longest;
    },
    async stop() {
      for (const {program} of programs) program.kill('SIGKILL');
      await Promise.all(programs.map(({closed}) => closed));
    },
  };
}
