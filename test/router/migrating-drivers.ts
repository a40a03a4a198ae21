import {execFile} from 'node:child_process';
import {promisify} from 'node:util';
import {preparePrograms} from './drivers.ts';

// Four applications that prepare one query, and repeat it before and after each migration. Each prints the column n of every answer, or its error.
// The first argument has more settings for the driver, and the others are the migrations.

const query = (parameter: string) => `select * from migrated where id = ${parameter}`;

const js = `
import pg from 'pg';
const client = new pg.Client({ssl: {rejectUnauthorized: false}});
await client.connect();
for (const migration of process.argv.slice(2)) {
  await client.query(migration);
  for (let count = 0; count < 12; count++)
    console.log(await client.query({name: 'q', text: '${query('$1')}', values: [1]}).then(({rows}) => rows[0].n, error => error.message));
}
await client.end();`;

const python = `
import sys, psycopg
with psycopg.connect(autocommit=True) as connection, psycopg.connect(autocommit=True) as other:
    for migration in sys.argv[2:]:
        other.execute(migration)
        for count in range(12):
            try:
                print(connection.execute('${query('%s')}', [1]).fetchone()[1])
            except psycopg.Error as error:
                print(repr(error))`;

const go = `package main

import (
	"context"
	"fmt"
	"os"

	"github.com/jackc/pgx/v5"
)

func main() {
	background := context.Background()
	connection, err := pgx.Connect(background, os.Args[1])
	if err != nil {
		panic(err)
	}
	for _, migration := range os.Args[2:] {
		if _, err := connection.Exec(background, migration); err != nil {
			panic(err)
		}
		for count := 0; count < 12; count++ {
			rows, _ := connection.Query(background, "${query('$1')}", 1)
			if row, err := pgx.CollectOneRow(rows, pgx.RowToMap); err != nil {
				fmt.Println(err)
			} else {
				fmt.Println(row["n"])
			}
		}
	}
}`;

const java = `
import java.sql.*;

public class Migrating {
  public static void main(String[] words) throws Exception {
    var env = System.getenv();
    var url = "jdbc:postgresql://" + env.get("PGHOST") + ":" + env.get("PGPORT") + "/" + env.get("PGDATABASE") + "?" + words[0];
    try (var connection = DriverManager.getConnection(url, env.get("PGUSER"), env.get("PGPASSWORD"))) {
      for (int index = 1; index < words.length; index++) {
        connection.createStatement().execute(words[index]);
        for (int count = 0; count < 12; count++)
          try (var select = connection.prepareStatement("${query('?')}")) {
            select.setInt(1, 1);
            var rows = select.executeQuery();
            rows.next();
            System.out.println(rows.getObject("n"));
          } catch (SQLException error) {
            System.out.println(error.getMessage().replace('\\n', ' '));
          }
      }
    }
  }
}`;

const migrations = [
  'drop table if exists migrated; create table migrated as select 1 as id, 7 as n',
  'alter table migrated add column name text',
  'alter table migrated alter column n type real',
  'alter table migrated alter column n type bigint',
];

type Login = {port: number; user: string; password: string; database: string};

/** Returns a function that runs one of the applications on loopback, and returns its distinct answers. The only right one is 7. */
export async function prepareMigrating() {
  const commands = await preparePrograms('Migrating', {js, python, go, java});
  return async (language: keyof typeof commands, settings: string, {port, user, password, database}: Login) => {
    const login = {PGHOST: '127.0.0.1', PGPORT: `${port}`, PGUSER: user, PGPASSWORD: password, PGDATABASE: database};
    const env = {...login, PATH: process.env.PATH ?? ''};
    const [program = '', ...words] = commands[language];
    const {stdout} = await promisify(execFile)(program, [...words, settings, ...migrations], {env, timeout: 300_000});
    return [
      ...new Set(
        stdout
          .trim()
          .replaceAll(/^7\.0$/gm, '7')
          .split('\n'),
      ),
    ];
  };
}
