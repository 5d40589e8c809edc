from django.db import migrations, models


class Migration(migrations.Migration):
    dependencies = [("orders", "0001_inboxd")]

    operations = [
        migrations.CreateModel(
            name="Order",
            fields=[
                ("id", models.BigAutoField(auto_created=True, primary_key=True, serialize=False, verbose_name="ID")),
                ("status", models.CharField(choices=[("NEW", "New"), ("PAID", "Paid")], default="NEW", max_length=20)),
                ("note", models.TextField(blank=True)),
                ("receipts", models.IntegerField(default=0)),
            ],
            options={"db_table": "orders"},
        ),
        migrations.RunSQL("INSERT INTO orders (status, note, receipts) VALUES ('NEW', '', 0)", migrations.RunSQL.noop),
    ]
